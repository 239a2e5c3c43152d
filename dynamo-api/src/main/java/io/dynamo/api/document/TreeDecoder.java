package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import io.dynamo.api.document.Slot.Share;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Validates a document in the format of {@link TreeCodec}, and indexes its slots. Most of them stay encoded. */
final class TreeDecoder {
    // Far enough below Long.MAX_VALUE that no timestamp or counter overflows.
    private static final long NUMBER_MAX = 1L << 61;
    private static final int SLOT_BYTES_MIN = 4;

    private final ByteBuffer in;
    private final Tree tree;
    private final List<Dot> dots = new ArrayList<>(); // in order of appearance, for references by index
    private long previousRank;
    private int textStart; // the offset of the latest text

    private TreeDecoder(ByteBuffer in) {
        this.in = in;
        this.tree = new Tree(readNonNegative());
        for (Dot dot : readList(this::readDot, Comparator.comparingLong(Dot::actor))) {
            require(dot.millis() >= tree.compactedMillis, "the context has a compacted actor");
            tree.context.put(dot.actor(), dot);
        }
    }

    /** Returns a tree that keeps the bytes, which must therefore not change any more. */
    static Tree decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes), decoder -> decoder.readAll(bytes));
    }

    /** Returns a tree with only the context, and the slots of the root and the {@link LastCall}. */
    static Tree decodeRoot(ByteBuffer bytes) {
        return decode(bytes.slice(), TreeDecoder::readRoot);
    }

    /** Returns whether the first slot is the root and has a value. Every write asks this, so it builds no tree. */
    static boolean beginsWithRoot(ByteBuffer bytes) {
        return read(bytes.slice(), in -> {
            readNumber(in); // the time of compaction
            for (long dots = readNumber(in); dots > 0; dots--) {
                in.getLong(); // the actor, followed by its counter and time
                readNumber(in);
                readNumber(in);
            }
            // The number of slots, the length of the first path, and the number of its cells.
            return readNumber(in) > 0 && readNumber(in) == 0 && readNumber(in) > 0;
        });
    }

    private static Tree decode(ByteBuffer bytes, Function<TreeDecoder, Tree> part) {
        return read(bytes, in -> part.apply(new TreeDecoder(in)));
    }

    /** Checks the format, and reads what follows it. */
    private static <T> T read(ByteBuffer in, Function<ByteBuffer, T> body) {
        if (!TreeCodec.hasMagic(in) || in.get(Short.BYTES) != TreeCodec.FORMAT) {
            throw new IllegalArgumentException("not a document: its format is "
                    + (TreeCodec.hasMagic(in) ? in.get(Short.BYTES) : "missing") + "; this version reads "
                    + TreeCodec.FORMAT);
        }
        try {
            return body.apply(in.position(Short.BYTES + 1));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed document: it is truncated", e);
        }
    }

    private Tree readRoot() {
        for (long left = readNonNegative(); left > 0; left--) {
            String path = readText();
            require(path.isEmpty() || Tree.isPath(path), "a path is not a JSON Pointer");
            if (path.compareTo(LastCall.PATH) > 0) {
                break;
            }
            List<Cell> cells = readList(this::readCell, Cell.ORDER);
            tree.slots.put(new Slot(path, cells, readNumber(), readList(this::readShare, Share.ORDER)));
        }
        return tree;
    }

    private Tree readAll(byte[] bytes) {
        long count = readNonNegative();
        require(count <= in.remaining() / SLOT_BYTES_MIN, "it is truncated");
        SlotTable table = new SlotTable(bytes, (int) count, dots);
        SlotIndexer indexer = new SlotIndexer(table);
        tree.slots.encoded = table;
        for (int slot = 0; slot < count; slot++) {
            indexSlot(table, indexer, slot);
        }
        tree.deductions.addAll(readList(
                () -> new Deduction(
                        in.getLong(), in.getLong(), readNonNegative(), readNumber(), dots.get(readReference())),
                Deduction.ORDER));
        require(!in.hasRemaining(), "bytes are left over");
        indexer.finish(tree::sum);
        return tree;
    }

    private void indexSlot(SlotTable table, SlotIndexer indexer, int slot) {
        String problem = indexer.addPath(skipText(), in.position());
        if (problem != null) {
            throw malformed(in, problem);
        }
        long cellCount = readNonNegative();
        List<Cell> cells = List.of();
        int dot = 0;
        if (cellCount == 1) {
            dot = readReference();
            previousRank += readNumber();
            require(isUtf8(table.bytes(), skipText(), in.position()), "a text is not valid UTF-8");
        } else {
            cells = readList(cellCount, this::readCell, Cell.ORDER);
        }
        indexer.setValue(cellCount == 0 ? SlotTable.NONE : textStart, cellCount == 0 ? SlotTable.NONE : in.position());
        long base = readNumber();
        long shareCount = readNonNegative();
        if (cellCount == 1) {
            indexer.endPlain(dot, previousRank);
            if (base == 0 && shareCount == 0) {
                return;
            }
            cells = table.slot(slot).cells();
        }
        Slot decoded = new Slot(table.path(slot), cells, base, readList(shareCount, this::readShare, Share.ORDER));
        indexer.endDecoded(decoded);
        if (decoded.isEmpty()) {
            tree.slots.put(decoded); // as a removal, so that equal states have equal bytes
        }
    }

    private <T> List<T> readList(Supplier<T> next, Comparator<T> order) {
        return readList(readNonNegative(), next, order);
    }

    private <T> List<T> readList(long count, Supplier<T> next, Comparator<T> order) {
        if (count <= 1) {
            return count == 0 ? List.of() : List.of(next.get());
        }
        List<T> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(next.get());
            require(i == 0 || order.compare(all.get(i - 1), all.get(i)) < 0, "entries are out of order");
        }
        return all;
    }

    private Cell readCell() {
        Dot dot = dots.get(readReference());
        previousRank += readNumber();
        return new Cell(dot, previousRank, readText());
    }

    private Share readShare() {
        Dot last = dots.get(readReference());
        require(last == tree.lastDot(last.actor()), "the actor of a share is not in the context");
        Share share = new Share(last.actor(), readNonNegative(), last.counter() - readNonNegative(), readNumber());
        require(share.firstCounter() <= share.lastCounter(), "a share ends before it begins");
        return share;
    }

    /** Returns the index of a dot. */
    private int readReference() {
        long index = readNonNegative();
        require(index <= dots.size(), "a dot is unknown");
        if (index == dots.size()) {
            readDot();
        }
        return (int) index;
    }

    private Dot readDot() {
        Dot dot = new Dot(in.getLong(), readNonNegative(), tree.compactedMillis + readNumber());
        dots.add(dot);
        return dot;
    }

    /** Returns the offset of the text. */
    private int skipText() {
        long length = readNonNegative();
        require(length <= in.remaining(), "it is truncated");
        textStart = in.position();
        in.position(textStart + (int) length);
        return textStart;
    }

    private String readText() {
        int start = skipText();
        byte[] text = new byte[in.position() - start];
        in.get(start, text);
        require(isUtf8(text, 0, text.length), "a text is not valid UTF-8");
        return new String(text, StandardCharsets.UTF_8);
    }

    static boolean isUtf8(byte[] bytes, int from, int to) {
        if (AsciiScan.isPlain(bytes, from, to, '\0', '\0')) {
            return true;
        }
        // Decoding turns invalid bytes into U+FFFD. Valid text may contain that too, so encode it again and compare.
        String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
        return text.indexOf('\uFFFD') < 0
                || StandardCharsets.UTF_8.encode(text).equals(ByteBuffer.wrap(bytes, from, to - from));
    }

    private long readNonNegative() {
        long number = readNumber();
        require(number >= 0 && number <= NUMBER_MAX, "a number is out of range");
        return number;
    }

    private long readNumber() {
        return readNumber(in);
    }

    private static long readNumber(ByteBuffer in) {
        byte first = in.get();
        long bits = first >= 0 ? first : readLongNumber(in, first & 0x7fL);
        return bits >>> 1 ^ -(bits & 1);
    }

    private static long readLongNumber(ByteBuffer in, long lowBits) {
        long bits = lowBits;
        for (int shift = 7; ; shift += 7) {
            if (shift >= Long.SIZE) {
                throw malformed(in, "a number is too long");
            }
            byte next = in.get();
            bits |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return bits;
            }
        }
    }

    private void require(boolean isValid, String problem) {
        if (!isValid) {
            throw malformed(in, problem);
        }
    }

    private static IllegalArgumentException malformed(ByteBuffer in, String problem) {
        return new IllegalArgumentException("malformed document at byte " + in.position() + ": " + problem);
    }
}
