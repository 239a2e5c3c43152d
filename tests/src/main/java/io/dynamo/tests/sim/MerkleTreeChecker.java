package io.dynamo.tests.sim;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedMachine;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a disk has the right digest for each record, and no others (TREE). It computes the digests itself,
 * independent of the product's index.
 */
final class MerkleTreeChecker {

    private final SimulatedMachine machine;

    MerkleTreeChecker(SimulatedMachine machine) {
        this.machine = machine;
    }

    /** Returns the expected digests by their keys. */
    private Map<byte[], byte[]> expected() {
        Map<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
        for (Map.Entry<byte[], byte[]> record : machine.disk.scan(KeySpace.RECORDS, new byte[0], null)) {
            VersionSet set = DotLedger.setIn(record.getValue());
            if (!set.isEmpty()) {
                StoredKey key = StoredKey.parse(record.getKey());
                expected.put(key.treeKey(), StoredDigest.encode(Digest.of(key.bytes(), set), set));
            }
        }
        return expected;
    }

    /** Compares the stored digests with the expected ones; returns the violation, or an empty text. */
    String index() {
        Map<byte[], byte[]> expected = expected();
        for (Map.Entry<byte[], byte[]> entry : machine.disk.scan(KeySpace.MERKLE, new byte[0], null)) {
            if (entry.getKey()[2] == 0) {
                // Entries with an empty store name are the purge schedule, not digests.
                continue;
            }
            byte[] digest = expected.remove(entry.getKey());
            if (!Arrays.equals(digest, entry.getValue())) {
                return "TREE " + StoredKey.ofTreeKey(entry.getKey()) + ": the digest on the disk of "
                        + machine.member.id() + " does not match its record";
            }
        }
        return expected.isEmpty()
                ? ""
                : "TREE " + expected.size() + " records of " + machine.member.id() + " have no digest";
    }
}
