package io.dynamo.api.document;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;

/**
 * Encodes a document in format 1. Numbers are zigzag varints, and paths and tags ascend.
 *
 * <pre>
 * document = 1 settled count cell* count sum*
 * cell     = text tag (0 | 1 text)
 * sum      = text base count (tag counter)* count (tag counter amount counter amount)*
 * tag      = millis 8-bytes
 * text     = length UTF-8
 * </pre>
 */
final class TreeCodec {
    private static final int FORMAT = 1;
    // Far enough from the end of a long that no time or counter overflows.
    private static final long NUMBER_MAX = 1L << 62;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream(128);

    private TreeCodec() {}

    static byte[] encode(Tree tree) {
        TreeCodec codec = new TreeCodec();
        codec.write(tree);
        return codec.out.toByteArray();
    }

    private void write(Tree tree) {
        out.write(FORMAT);
        write(tree.settledMillis);
        write(tree.cells.size());
        tree.cells.forEach((path, cell) -> {
            write(path);
            write(cell.tag());
            out.write(cell.value() == null ? 0 : 1);
            if (cell.value() != null) {
                write(cell.value());
            }
        });
        write(tree.sums.size());
        tree.sums.forEach((path, sum) -> {
            write(path);
            write(sum.base());
            write(sum.removals().size());
            sum.removals().forEach((actor, counter) -> {
                write(actor);
                write(counter);
            });
            write(sum.shares().size());
            sum.shares().forEach((actor, share) -> {
                write(actor);
                write(share.added());
                write(share.removed());
            });
        });
    }

    private void write(Sum.Total total) {
        write(total.counter());
        write(total.amount());
    }

    private void write(Tag tag) {
        write(tag.millis());
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(tag.random()).array());
    }

    private void write(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        write(bytes.length);
        out.writeBytes(bytes);
    }

    private void write(long number) {
        long rest = number << 1 ^ number >> 63;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
    }

    static Tree decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != FORMAT) {
            throw new IllegalArgumentException("not a document: its format is "
                    + (bytes.length == 0 ? "missing" : bytes[0]) + "; this version reads " + FORMAT);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
        try {
            Tree tree = new Tree(natural(in));
            for (long left = natural(in); left > 0; left--) {
                tree.cells.put(path(in), new Cell(tag(in), in.get() == 0 ? null : text(in)));
            }
            for (long left = natural(in); left > 0; left--) {
                tree.put(path(in), sum(in));
            }
            require(!in.hasRemaining(), in, "bytes are left over");
            return tree;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed document: it is cut short", e);
        }
    }

    private static Sum sum(ByteBuffer in) {
        Sum sum = new Sum(number(in), new TreeMap<>(), new TreeMap<>());
        for (long left = natural(in); left > 0; left--) {
            sum.removals().put(tag(in), natural(in));
        }
        for (long left = natural(in); left > 0; left--) {
            sum.shares().put(tag(in), new Sum.Share(total(in), total(in)));
        }
        return sum;
    }

    private static Sum.Total total(ByteBuffer in) {
        return new Sum.Total(natural(in), number(in));
    }

    private static Tag tag(ByteBuffer in) {
        return new Tag(natural(in), in.getLong());
    }

    private static String path(ByteBuffer in) {
        String path = text(in);
        require(Tree.isPath(path), in, "a path is not a JSON Pointer");
        return path;
    }

    private static String text(ByteBuffer in) {
        long length = natural(in);
        require(length <= in.remaining(), in, "it is cut short");
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static long natural(ByteBuffer in) {
        long number = number(in);
        require(number >= 0 && number <= NUMBER_MAX, in, "a number is out of range");
        return number;
    }

    private static long number(ByteBuffer in) {
        long bits = 0;
        for (int shift = 0; ; shift += 7) {
            require(shift < Long.SIZE, in, "a number is too long");
            byte next = in.get();
            bits |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return bits >>> 1 ^ -(bits & 1);
            }
        }
    }

    private static void require(boolean isValid, ByteBuffer in, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException("malformed document at byte " + in.position() + ": " + problem);
        }
    }
}
