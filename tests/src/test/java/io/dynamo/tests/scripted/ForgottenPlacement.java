package io.dynamo.tests.scripted;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import java.nio.charset.StandardCharsets;

/**
 * Removes the placement from a data directory, so that the node opens it with other members.
 */
public final class ForgottenPlacement {

    private ForgottenPlacement() {}

    /** Returns the key of the identity in {@link KeySpace#META}. */
    public static byte[] key() {
        return MetaKey.IDENTITY.bytes();
    }

    /** Returns the change that removes the placement from an identity. */
    public static WriteBatch in(byte[] identity) {
        String text = new String(identity, StandardCharsets.UTF_8).replaceAll("(members|quorum.n)=.*\n", "");
        return new WriteBatch().put(KeySpace.META, key(), text.getBytes(StandardCharsets.UTF_8));
    }
}
