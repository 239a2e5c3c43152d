package io.dynamo.internal.claim;

import io.dynamo.api.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The Paxos state of a key, which each of its siblings holds. A write replaces the siblings that its writer has read,
 * and includes their {@link #merge}. So the state of a key only grows, in whatever order writes arrive.
 *
 * @param promised the highest ballot that has begun
 * @param accepted the highest ballot that has proposed a claim
 * @param claim the proposal of that ballot
 * @param isChosen whether that proposal is known to have taken effect
 * @param keepUntilMillis when the record may expire; {@link Claim#NEVER} once a claim without expiry was attempted
 */
record ClaimState(Ballot promised, Ballot accepted, Claim claim, boolean isChosen, long keepUntilMillis) {
    /** The state of a key without a record. */
    static final ClaimState INITIAL = new ClaimState(Ballot.NONE, Ballot.NONE, Claim.FREE, true, 0);

    static final Codec<ClaimState> CODEC = Codec.of(ClaimState::encode, ClaimState::decode);

    // The first byte never occurs in UTF-8, so no text is mistaken for a claim.
    private static final short MAGIC = (short) 0xC1A1;
    private static final byte FORMAT = 1;
    static final int HEADER_BYTES = Short.BYTES + 2 + 6 * Long.BYTES;

    /** Merges two states. This is commutative, associative and idempotent. */
    ClaimState merge(ClaimState other) {
        boolean isOtherLater = other.accepted.isAbove(accepted) || (other.accepted.equals(accepted) && other.isChosen);
        ClaimState later = isOtherLater ? other : this;
        return new ClaimState(
                other.promised.isAbove(promised) ? other.promised : promised,
                later.accepted,
                later.claim,
                later.isChosen,
                Math.max(keepUntilMillis, other.keepUntilMillis));
    }

    /** Returns whether the highest ballot has finished, so that no earlier proposal can still take effect. */
    boolean isSettled() {
        return isChosen && promised.equals(accepted);
    }

    ClaimState promise(Ballot ballot, long keepMillis) {
        return new ClaimState(ballot, accepted, claim, isChosen, Math.max(keepUntilMillis, keepMillis));
    }

    ClaimState propose(Claim proposal) {
        return new ClaimState(promised, promised, proposal, /* isChosen= */ false, keepUntilMillis);
    }

    ClaimState chosen() {
        return new ClaimState(promised, accepted, claim, /* isChosen= */ true, keepUntilMillis);
    }

    private byte[] encode() {
        byte[] owner = claim.owner().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(HEADER_BYTES + owner.length)
                .putShort(MAGIC)
                .put(FORMAT)
                .put((byte) (isChosen ? 1 : 0))
                .putLong(promised.round())
                .putLong(promised.random())
                .putLong(accepted.round())
                .putLong(accepted.random())
                .putLong(keepUntilMillis)
                .putLong(claim.endMillis())
                .put(owner)
                .array();
    }

    static boolean isClaim(byte[] bytes) {
        return bytes.length >= HEADER_BYTES && ByteBuffer.wrap(bytes).getShort() == MAGIC;
    }

    private static ClaimState decode(byte[] bytes) {
        if (!isClaim(bytes)) {
            throw new IllegalArgumentException("the value is not a claim; use a store for nothing but claims");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(Short.BYTES);
        int format = Byte.toUnsignedInt(in.get());
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "the claim has format " + format + "; allowed: " + FORMAT + "; upgrade this application");
        }
        boolean isChosen = in.get() != 0;
        Ballot promised = new Ballot(in.getLong(), in.getLong());
        Ballot accepted = new Ballot(in.getLong(), in.getLong());
        long keepUntilMillis = in.getLong();
        long endMillis = in.getLong();
        String owner = new String(bytes, HEADER_BYTES, in.remaining(), StandardCharsets.UTF_8);
        return new ClaimState(promised, accepted, new Claim(owner, endMillis), isChosen, keepUntilMillis);
    }
}
