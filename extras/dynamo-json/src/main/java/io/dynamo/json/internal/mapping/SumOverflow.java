package io.dynamo.json.internal.mapping;

/** Reports a stored {@code @Sum} that exceeds its declared type. A merge cannot refuse concurrent additions. */
final class SumOverflow extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    final String path;

    /** The message names only the top-level field, because a deeper path may contain stored keys. */
    SumOverflow(String path, boolean fitsLong) {
        super("a sum in /" + path.split("/", 3)[1]
                + (fitsLong
                        ? " overflows an int, but is stored exactly: declare it long, or put a new record"
                        : " overflows a long: put a new record, or delete it"));
        this.path = path;
    }
}
