package io.dynamo.examples.cart;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.cart.AddWinsCart;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.CRC32;

/**
 * The context that a REST client passes from one request to the next: the Dynamo context of a read, and the cart that
 * was read (Dynamo §4.1).
 *
 * <p>The cart is needed because a write replaces the versions that its context covers. A change on an old context must
 * therefore be applied to the old cart. Applied to the current cart, a remove would delete adds that the client has
 * never seen. The service stores nothing between requests, so that the next one can go to any node.
 *
 * <p>Format: base64url of a version byte, the length and bytes of the node's token, the encoded cart, and a CRC-32 of
 * the cart id and everything before. The checksum detects damage and mixed-up carts. The node's token is protected by
 * the cluster's MAC. A forged cart harms only the cart with this id.
 */
record CartContext(Context context, AddWinsCart cart) {

    /** The maximum length of the text form. */
    static final int TEXT_MAX = 2 << 20;

    private static final int FORMAT = 2;
    private static final int CHECKSUM_BYTES = 4;

    /** Returns the text form for the cart with this id. */
    String toText(String cartId) {
        byte[] token = context.toBytes();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeInt(token.length);
            out.write(token);
            out.write(AddWinsCart.CODEC.encode(cart));
            out.writeInt(checksum(cartId, bytes.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to memory", e);
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /**
     * Parses the text form.
     *
     * @throws InvalidContextException if it belongs to another cart or is damaged
     */
    static CartContext parse(String cartId, String text) {
        if (text.length() > TEXT_MAX) {
            throw new InvalidContextException(
                    "the context has " + text.length() + " characters; at most " + TEXT_MAX + " are allowed");
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (in.limit() < CHECKSUM_BYTES) {
                throw broken();
            }
            in.limit(in.limit() - CHECKSUM_BYTES);
            int checksum = in.duplicate().limit(in.capacity()).getInt(in.limit());
            if (checksum != checksum(cartId, bytes(in.duplicate())) || in.get() != FORMAT) {
                throw broken();
            }
            Context context = Context.ofBytes(bytes(in.slice(in.position() + Integer.BYTES, in.getInt())));
            in.position(in.position() + context.toBytes().length);
            return new CartContext(context, AddWinsCart.CODEC.decode(bytes(in)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            throw broken();
        }
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }

    private static int checksum(String cartId, byte[] body) {
        CRC32 sum = new CRC32();
        sum.update(cartId.getBytes(StandardCharsets.UTF_8));
        sum.update(0);
        sum.update(body);
        return (int) sum.getValue();
    }

    private static InvalidContextException broken() {
        return new InvalidContextException("the context belongs to another cart or is damaged: read the cart again");
    }
}
