package io.dynamo.api.inspect;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The versions of one key that one node stores (Dynamo §4.4). Other replicas may store different versions.
 *
 * @param versions the concurrent versions, tombstones included; empty if the node stores nothing of the key
 * @param clock the vector clock of the record: for each actor (one run of a coordinating node), the counter up to which
 *     all its writes are known
 * @param detached the known writes that the clock does not cover, because an earlier write of their actor is missing
 * @param hintFor the primary replicas for which the node keeps the record (hinted handoff, §4.6); empty if the node is
 *     a primary replica itself
 */
public record LocalRecord(
        String store,
        String key,
        List<LocalVersion> versions,
        List<ClockEntry> clock,
        List<ClockEntry> detached,
        List<String> hintFor) {

    /** Copies the lists. */
    public LocalRecord {
        versions = List.copyOf(versions);
        clock = List.copyOf(clock);
        detached = List.copyOf(detached);
        hintFor = List.copyOf(hintFor);
    }

    /**
     * One entry of a vector clock.
     *
     * @param node the id of the coordinator; empty if this node does not know which node the actor belongs to, and for
     *     a retried write, whose actor belongs to no node
     * @param actor identifies the coordinator's process; a node gets a new actor after a restart
     * @param counter the number of the write among those of the actor, from 1
     */
    public record ClockEntry(String node, String actor, long counter) {

        /**
         * The entry as the paper writes it.
         *
         * @return for example {@code (a, 2)}
         */
        @Override
        public String toString() {
            return "(" + (node.isEmpty() ? actor : node) + ", " + counter + ")";
        }
    }

    /**
     * One version.
     *
     * @param writtenBy the write that created it
     * @param writtenAt when it was written, by the clock of its coordinator
     * @param value the encoded value; empty for a tombstone, for a document that has lost to a delete, or if it is
     *     withheld
     * @param withheldBytes the size of a value that was withheld from a remote dashboard, because it is too large or
     *     was not requested; always empty in the node's own process
     * @param expiresAt when reads stop returning the value; empty for never. A tombstone has it only if it stands for
     *     an expired value
     * @param isOverruled whether a concurrent version wins in a last-write-wins store, so that reads omit this one
     */
    public record LocalVersion(
            ClockEntry writtenBy,
            Instant writtenAt,
            Optional<byte[]> value,
            Optional<Integer> withheldBytes,
            Optional<Instant> expiresAt,
            boolean isOverruled) {

        /**
         * Creates a version that is not withheld or overruled, and never expires.
         *
         * @param writtenBy the write that created it
         * @param writtenAt when it was written
         * @param value the encoded value; empty for a tombstone
         */
        public LocalVersion(ClockEntry writtenBy, Instant writtenAt, Optional<byte[]> value) {
            this(writtenBy, writtenAt, value, Optional.empty(), Optional.empty(), false);
        }
    }
}
