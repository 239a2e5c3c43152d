package io.dynamo.core.versioning;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.spi.internal.SealingContext;
import io.dynamo.spi.internal.TokenLayout;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes contexts as tokens for clients and verifies them when they come back (Dynamo §4.1). A token is bound to its
 * store and key and carries a MAC under the cluster's token key. Tokens that were altered, or made for another key, are
 * rejected. A token has only the first bytes of its MAC; the last ones are its {@linkplain SealingContext sealing key}.
 *
 * <p>Thread-safe.
 */
public final class ContextTokens {

    private static final int MAC_BYTES = TokenLayout.MAC_BYTES;
    private static final int KEY_BYTES_SHOWN = 64;
    private static final String MAC_ALGORITHM = "HmacSHA256";

    private final SecretKeySpec secret;

    // One MAC is kept for reuse, because creating it costs more than using it. Null while it is in use.
    private final AtomicReference<@Nullable Mac> idleMac = new AtomicReference<>();

    public ContextTokens(String cluster, String tokenKey) {
        this.secret = new SecretKeySpec((cluster + '\0' + tokenKey).getBytes(StandardCharsets.UTF_8), MAC_ALGORITHM);
    }

    /**
     * Returns the name to which a store's contexts are bound. The generation is 0 until the store is first dropped, and
     * changes with each drop, so that older contexts become invalid.
     */
    public static String scope(String store, long generation) {
        return generation == 0 ? store : store + " (new since drop " + generation + ")";
    }

    /** Returns the context for a caller that has seen the given versions. It is encoded as a token only on demand. */
    public Context context(String store, byte[] key, CausalContext seen, Observed observed) {
        return context(store, key, seen, observed, /* hasDocument= */ false);
    }

    /** Returns a context that also records whether the versions include a document, whose delete needs its outline. */
    public Context context(String store, byte[] key, CausalContext seen, Observed observed, boolean hasDocument) {
        return new Seen(this, store, key, seen, observed, hasDocument, /* attachment= */ null);
    }

    /** Returns a context that serves as a session, which needs only the highest timestamp of the versions. */
    public Context context(String store, byte[] key, CausalContext seen, long highestTimestamp) {
        return context(store, key, seen, Observed.at(highestTimestamp));
    }

    /**
     * Verifies and decodes a context from a caller.
     *
     * @param context the context; not {@link Context#none()}
     * @throws InvalidContextException if it was not made for this cluster, store and key
     */
    public Seen verify(Context context, String store, byte[] key) {
        // A context that was never serialized needs no MAC check, only a check of its store and key.
        if (context instanceof Seen seen && seen.tokens.secret.equals(secret)) {
            if (!seen.store.equals(store) || !Arrays.equals(seen.key, key)) {
                throw new InvalidContextException("the context was returned for " + describeKey(seen.store, seen.key)
                        + " and is used for " + describeKey(store, key) + "; use the context of the same key");
            }
            return seen;
        }
        if (context.isNone()) {
            throw new InvalidContextException(
                    "Context.none() used for " + describeKey(store, key) + "; pass the context of a get of this key");
        }
        byte[] whole = SealingContext.tokenOf(context);
        byte[] token = TokenLayout.withoutAttachment(whole);
        if (token.length > Context.MAX_BYTES || token.length <= MAC_BYTES) {
            throw new InvalidContextException(
                    "a context token of " + token.length + " bytes for " + describeKey(store, key)
                            + "; the length must be " + (MAC_BYTES + 1) + " to " + Context.MAX_BYTES + " bytes");
        }
        int end = token.length - MAC_BYTES;
        byte[] expected = Arrays.copyOf(mac(store, key, new Slice(token, 0, end)), MAC_BYTES);
        if (!MessageDigest.isEqual(expected, Arrays.copyOfRange(token, end, token.length))) {
            throw new InvalidContextException("the context token is not valid for " + describeKey(store, key)
                    + ": it was issued for another key or cluster, or before the store was"
                    + " dropped, or it was altered; read the key again");
        }
        Seen seen = read(token, end, store, key);
        return token.length == whole.length ? seen : seen.withAttachmentOf(whole);
    }

    private Seen read(byte[] token, int end, String store, byte[] key) {
        Bytes.Reader in = new Bytes.Reader(token, 0, end);
        int first = in.u8();
        int format = first & ~TokenLayout.HAS_DOCUMENT;
        if (format != TokenLayout.PLAIN && format != TokenLayout.WITH_SUMMARY) {
            throw new InvalidContextException(
                    "the context token has a format that this version does not know; read the key again");
        }
        try {
            Slice summary = format == TokenLayout.PLAIN ? null : in.slice(in.u8());
            long timestamp = in.varint();
            Observed observed = summary == null ? Observed.at(timestamp) : Observed.decode(summary, timestamp);
            CausalContext seen = VersionSetCodec.readContext(in);
            in.end();
            return new Seen(
                    this, store, key, seen, observed, /* hasDocument= */ first != format, /* attachment= */ null);
        } catch (IllegalArgumentException e) {
            // The MAC is valid, so the token was made with the secret, by another version or on purpose.
            throw new InvalidContextException(
                    "the context token for " + describeKey(store, key) + " is " + e.getMessage());
        }
    }

    private byte[] encode(Seen seen) {
        Bytes.Writer out = new Bytes.Writer(96);
        int flag = seen.hasDocument ? TokenLayout.HAS_DOCUMENT : 0;
        if (seen.observed.equals(Observed.at(seen.highestTimestamp()))) {
            out.u8(TokenLayout.PLAIN | flag);
        } else {
            Slice summary = seen.observed.summary();
            out.u8(TokenLayout.WITH_SUMMARY | flag).u8(summary.length()).raw(summary);
        }
        out.varint(seen.highestTimestamp());
        VersionSetCodec.writeContext(out, seen.causal);
        byte[] mac = mac(seen.store, seen.key, out.toSlice());
        byte[] token = out.raw(new Slice(mac, 0, MAC_BYTES)).toArray();
        if (seen.hasDocument) {
            seen.sealingKey = Arrays.copyOfRange(mac, mac.length - SealingContext.KEY_BYTES, mac.length);
        }
        return token;
    }

    private byte[] mac(String store, byte[] key, Slice body) {
        Mac mac = Objects.requireNonNullElseGet(idleMac.getAndSet(null), this::newMac);
        mac.update(store.getBytes(StandardCharsets.UTF_8));
        mac.update((byte) 0);
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            mac.update((byte) (key.length >>> shift));
        }
        mac.update(key);
        mac.update(body.array(), body.from(), body.length());
        byte[] signature = mac.doFinal();
        idleMac.set(mac);
        return signature;
    }

    private Mac newMac() {
        try {
            Mac mac = Mac.getInstance(MAC_ALGORITHM);
            mac.init(secret);
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + MAC_ALGORITHM, e);
        }
    }

    private static String describeKey(String store, byte[] key) {
        String text = new String(key, 0, Math.min(key.length, KEY_BYTES_SHOWN), StandardCharsets.UTF_8);
        return store + "/" + text + (key.length > KEY_BYTES_SHOWN ? "... (" + key.length + " bytes)" : "");
    }

    /** A verified context, bound to its store and key. */
    public static final class Seen extends SealingContext {

        private final ContextTokens tokens;
        private final String store;
        private final byte[] key;
        private final CausalContext causal;
        private final Observed observed;
        private final boolean hasDocument;
        private final byte @Nullable [] attachment;
        // Set when the token is encoded, because both come from the same MAC.
        private volatile byte[] sealingKey = NO_KEY;

        private Seen(
                ContextTokens tokens,
                String store,
                byte[] key,
                CausalContext causal,
                Observed observed,
                boolean hasDocument,
                byte @Nullable [] attachment) {
            this.tokens = tokens;
            this.store = store;
            this.key = key;
            this.causal = causal;
            this.observed = observed;
            this.hasDocument = hasDocument;
            this.attachment = attachment;
        }

        private Seen withAttachmentOf(byte[] sealed) {
            return new Seen(tokens, store, key, causal, observed, hasDocument, unseal(sealed));
        }

        public boolean hasDocument() {
            return hasDocument;
        }

        /** Returns what the reader has sealed into the token. Do not modify it. */
        public Optional<byte[]> attachment() {
            return Optional.ofNullable(attachment);
        }

        @Override
        public byte[] sealingKey() {
            if (hasDocument && sealingKey.length == 0) {
                var unused = encoded();
            }
            return sealingKey.clone();
        }

        public CausalContext causal() {
            return causal;
        }

        /** Returns the highest timestamp among the versions seen; 0 if none was seen. */
        public long highestTimestamp() {
            return observed.timestamp();
        }

        public Observed observed() {
            return observed;
        }

        @Override
        protected byte[] encoded() {
            return tokens.encode(this);
        }
    }
}
