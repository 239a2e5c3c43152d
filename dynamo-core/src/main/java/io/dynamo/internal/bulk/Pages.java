package io.dynamo.internal.bulk;

import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Call;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.FieldQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads a listing or a scan page by page. Each page carries the position of the next one, and has the whole timeout,
 * because the number of pages is unlimited.
 */
public record Pages<T>(StoreHandle<?> store, Verb verb, String prefix, RequestOptions options, Source<T> source) {
    private static final byte[] FIRST_PAGE = {};

    /** Requests one page. */
    interface Source<T> {
        CompletableFuture<Page<T>> page(byte[] start, long timeoutNanos);
    }

    public static Pages<String> ofKeys(StoreHandle<?> store, Option... options) {
        RequestOptions given = RequestOptions.of(Verb.KEYS, options);
        return new Pages<>(
                store, Verb.KEYS, "", given, (start, nanos) -> store.bytes().keys(start, given, nanos));
    }

    public static Pages<Scanned> ofScan(StoreHandle<?> store, String prefix, Option... options) {
        RequestOptions given = RequestOptions.of(Verb.SCAN, options);
        return new Pages<>(
                store, Verb.SCAN, prefix, given, (start, nanos) -> store.bytes().scan(prefix, start, given, nanos));
    }

    /** Returns the pages of the entries that may match a query. {@code declares} is that of {@link ByteStore#find}. */
    public static Pages<Scanned> ofFind(StoreHandle<?> store, FieldQuery query, boolean declares, Option... options) {
        RequestOptions given = RequestOptions.of(Verb.SCAN, options);
        return new Pages<>(
                store,
                Verb.SCAN,
                "",
                given,
                (start, nanos) -> store.bytes().find(query, declares, start, given, nanos));
    }

    /** Prepares the count of the entries with a prefix. */
    public static Call<Long> count(StoreHandle<?> store, String prefix, Option... options) {
        RequestOptions given = RequestOptions.of(Verb.SCAN, options);
        Pages<Integer> pages = new Pages<>(
                store, Verb.SCAN, prefix, given, (start, nanos) -> store.bytes().count(prefix, start, given, nanos));
        Operation<Long> count = pages.operation();
        return new Call<>(count, () -> sum(pages.source, FIRST_PAGE, count.timeoutNanos, 0));
    }

    private static Step<Long> sum(Source<Integer> counts, byte[] start, long timeoutNanos, long before) {
        return Step.await(counts.page(start, timeoutNanos), page -> {
            long sum = before + page.items().getFirst();
            return isLast(page) ? new Step.Done<>(sum) : sum(counts, page.next(), timeoutNanos, sum);
        });
    }

    public <R> Operation<R> operation() {
        return new Operation<>(store.environment(), store.bytes(), store.name(), verb, prefix, options);
    }

    /** Returns a lazy stream. Each page is an operation of its own, as the caller may ask for it late or never. */
    public Stream<T> stream() {
        var unused = operation(); // checks the arguments before the stream is used
        Spliterator<List<T>> pages = new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED) {
            private byte[] start = FIRST_PAGE;
            private boolean isFinished;

            @Override
            public boolean tryAdvance(Consumer<? super List<T>> action) {
                if (isFinished) {
                    return false;
                }
                Page<T> page = page(start, Function.<T>identity()).block();
                start = page.next();
                isFinished = isLast(page);
                action.accept(page.items());
                return true;
            }
        };
        return StreamSupport.stream(pages, false).flatMap(List::stream);
    }

    /** Reads one page in an operation of its own. */
    public <E> Call<Page<E>> page(byte[] start, Function<T, E> convert) {
        Operation<Page<E>> read = operation();
        return new Call<>(
                read,
                () -> Step.await(
                        source.page(start, read.timeoutNanos),
                        page -> new Step.Done<>(
                                new Page<>(page.items().stream().map(convert).toList(), page.next()))));
    }

    /** Collects the first items that {@code convert} keeps, in the steps of one operation. */
    public <E> Step<List<E>> collect(Operation<?> operation, int limit, Function<T, Optional<E>> convert) {
        return collect(FIRST_PAGE, operation.timeoutNanos, limit, convert, new ArrayList<>());
    }

    private <E> Step<List<E>> collect(
            byte[] start, long timeoutNanos, int limit, Function<T, Optional<E>> convert, List<E> all) {
        return Step.await(source.page(start, timeoutNanos), page -> {
            page.items().stream()
                    .map(convert)
                    .flatMap(Optional::stream)
                    .limit(limit - all.size())
                    .forEach(all::add);
            return isLast(page) || all.size() == limit
                    ? new Step.Done<>(all)
                    : collect(page.next(), timeoutNanos, limit, convert, all);
        });
    }

    private static boolean isLast(Page<?> page) {
        return page.next().length == 0;
    }
}
