package io.dynamo.json.internal.mapping;

/** Ends the work of a {@link Differ} that cannot vouch for its result. It never reaches the application. */
@SuppressWarnings("serial") // never serialized
final class NeedsFullCheck extends RuntimeException {
    @SuppressWarnings("StaticAssignmentOfThrowable") // it has no stack trace
    static final NeedsFullCheck INSTANCE = new NeedsFullCheck();

    private NeedsFullCheck() {
        super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }

    static void unless(boolean isCertain) {
        if (!isCertain) {
            throw INSTANCE;
        }
    }
}
