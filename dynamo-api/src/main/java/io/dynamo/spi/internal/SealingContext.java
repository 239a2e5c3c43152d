package io.dynamo.spi.internal;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A context that can add an encrypted and authenticated attachment to its token (ADR 0045). Each token has a
 * <em>sealing key</em> of its own. The reader gets it beside the token, and every node can derive it from the token.
 * Other holders of the token can neither read nor alter the attachment.
 *
 * <pre>
 * sealed token = SEALED, length of the token (4 bytes), token, nonce, attachment in AES-GCM
 * </pre>
 */
public abstract class SealingContext extends Context {
    /** The length of a sealing key. */
    public static final int KEY_BYTES = 16;

    /** The sealing key of a token that covers no document. */
    protected static final byte[] NO_KEY = {};

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final String NONCE_ALGORITHM = "HmacSHA256";

    /** Creates a context. */
    protected SealingContext() {}

    /** {@return the sealing key of this context's token; empty if it covers no document} */
    public abstract byte[] sealingKey();

    /** {@return the context for a token and a sealing key that were received} The arrays are not copied. */
    public static Context of(byte[] token, byte[] sealingKey) {
        return token.length == 0 || token.length > MAX_BYTES
                ? Context.ofBytes(token)
                : new Received(token, sealingKey.length == KEY_BYTES ? sealingKey : NO_KEY);
    }

    /** {@return the context for a token that was received without a sealing key} The array is not copied. */
    public static Context of(byte[] token) {
        return of(token, NO_KEY);
    }

    /** {@return the token of a context, which must not be modified} Unlike {@link #toBytes}, it makes no copy. */
    public static byte[] tokenOf(Context context) {
        return context instanceof SealingContext own ? own.encoded() : context.toBytes();
    }

    private static final class Received extends SealingContext {
        private final byte[] token;
        private final byte[] sealingKey;

        Received(byte[] token, byte[] sealingKey) {
            this.token = token;
            this.sealingKey = sealingKey;
        }

        @Override
        public byte[] sealingKey() {
            return sealingKey.clone();
        }

        @Override
        protected byte[] encoded() {
            return token;
        }
    }

    /** {@return the token with an attachment; the token alone if it has no key, or would become too long} */
    public final byte[] seal(byte[] attachment) {
        byte[] token = toBytes();
        byte[] key = sealingKey();
        long length =
                (long) attachment.length + TokenLayout.SEALED_HEADER_BYTES + token.length + NONCE_BYTES + TAG_BYTES;
        if (key.length == 0 || length > MAX_BYTES) {
            return token;
        }
        try {
            // The nonce depends on the attachment, so equal reads give equal tokens, and no others share a nonce.
            Mac mac = Mac.getInstance(NONCE_ALGORITHM);
            mac.init(new SecretKeySpec(key, NONCE_ALGORITHM));
            byte[] nonce = Arrays.copyOf(mac.doFinal(attachment), NONCE_BYTES);
            return ByteBuffer.allocate((int) length)
                    .put((byte) TokenLayout.SEALED)
                    .putInt(token.length)
                    .put(token)
                    .put(nonce)
                    .put(cipher(Cipher.ENCRYPT_MODE, key, nonce).doFinal(attachment))
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM and " + NONCE_ALGORITHM, e);
        }
    }

    /**
     * {@return the attachment of a token that this context has sealed}
     *
     * @throws InvalidContextException if it was truncated or altered
     */
    protected final byte[] unseal(byte[] sealed) {
        byte[] key = sealingKey();
        int nonceStart = TokenLayout.SEALED_HEADER_BYTES + toBytes().length;
        int start = nonceStart + NONCE_BYTES;
        if (key.length == 0 || sealed.length < start + TAG_BYTES) {
            throw altered();
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOfRange(sealed, nonceStart, start))
                    .doFinal(sealed, start, sealed.length - start);
        } catch (AEADBadTagException e) {
            throw altered();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    private static InvalidContextException altered() {
        return new InvalidContextException("the context token was truncated or altered; read the key again");
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        return cipher;
    }
}
