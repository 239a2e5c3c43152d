package io.dynamo.internal.observe;

import io.dynamo.internal.observe.CallObserver.Span;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collector;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Ends a span when the terminal operation of a stream returns. The source of a stream cannot do that, because it is not
 * told when {@code limit} or {@code findFirst} stops reading. A dynamic proxy would be shorter, but would wrap the checked
 * exceptions that Kotlin's lambdas throw.
 *
 * <p>With an iterator or a stream of primitives, the span ends after the last element or when the stream is closed. If
 * neither happens, it ends when the stream is garbage collected, because a registry holds on to a running span.
 */
final class ObservedStream<T> implements Stream<T> {
    private static final Cleaner ABANDONED = Cleaner.create();

    private final Stream<T> stream;
    private final Reading reading;

    private ObservedStream(Stream<T> stream, Reading reading) {
        this.stream = stream;
        this.reading = reading;
    }

    static <T> Stream<T> of(Stream<T> stream, Span span) {
        return new ObservedStream<>(stream, new Reading(span));
    }

    /** Shared by all stages of a pipeline, and ends their span once. */
    private static final class Reading {
        private final AtomicReference<Throwable> failure;
        private final Cleaner.Cleanable end;

        Reading(Span span) {
            AtomicReference<Throwable> thrown = new AtomicReference<>();
            this.failure = thrown;
            this.end = ABANDONED.register(this, () -> span.end(thrown.get()));
        }

        /** Runs a step, and ends the span if it throws or if its result is the last one. */
        <R> R step(Supplier<R> step, Predicate<R> isLast) {
            try {
                R result = step.get();
                if (isLast.test(result)) {
                    end.clean();
                }
                return result;
            } catch (Throwable e) {
                failure.set(e);
                end.clean();
                throw e;
            } finally {
                Reference.reachabilityFence(this);
            }
        }

        <R> R get(Supplier<R> terminal) {
            return step(terminal, result -> true);
        }

        void run(Runnable terminal) {
            var unused = get(() -> {
                terminal.run();
                return true;
            });
        }
    }

    @Override
    public Spliterator<T> spliterator() {
        Spliterator<T> source = stream.spliterator();
        return new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED) {
            @Override
            public boolean tryAdvance(Consumer<? super T> action) {
                return reading.step(() -> source.tryAdvance(action), hasAdvanced -> !hasAdvanced);
            }

            @Override
            public void forEachRemaining(Consumer<? super T> action) {
                reading.run(() -> source.forEachRemaining(action));
            }
        };
    }

    private Stream<T> throughSpliterator() {
        return StreamSupport.stream(spliterator(), isParallel()).onClose(this::close);
    }

    @Override
    public Stream<T> filter(Predicate<? super T> predicate) {
        return new ObservedStream<>(stream.filter(predicate), reading);
    }

    @Override
    public <R> Stream<R> map(Function<? super T, ? extends R> mapper) {
        return new ObservedStream<>(stream.map(mapper), reading);
    }

    @Override
    public <R> Stream<R> flatMap(Function<? super T, ? extends Stream<? extends R>> mapper) {
        return new ObservedStream<>(stream.flatMap(mapper), reading);
    }

    @Override
    public Stream<T> distinct() {
        return new ObservedStream<>(stream.distinct(), reading);
    }

    @Override
    public Stream<T> sorted() {
        return new ObservedStream<>(stream.sorted(), reading);
    }

    @Override
    public Stream<T> sorted(Comparator<? super T> comparator) {
        return new ObservedStream<>(stream.sorted(comparator), reading);
    }

    @Override
    public Stream<T> peek(Consumer<? super T> action) {
        return new ObservedStream<>(stream.peek(action), reading);
    }

    @Override
    public Stream<T> limit(long maxSize) {
        return new ObservedStream<>(stream.limit(maxSize), reading);
    }

    @Override
    public Stream<T> skip(long n) {
        return new ObservedStream<>(stream.skip(n), reading);
    }

    @Override
    public Stream<T> takeWhile(Predicate<? super T> predicate) {
        return new ObservedStream<>(stream.takeWhile(predicate), reading);
    }

    @Override
    public Stream<T> dropWhile(Predicate<? super T> predicate) {
        return new ObservedStream<>(stream.dropWhile(predicate), reading);
    }

    @Override
    public Stream<T> sequential() {
        return new ObservedStream<>(stream.sequential(), reading);
    }

    @Override
    public Stream<T> parallel() {
        return new ObservedStream<>(stream.parallel(), reading);
    }

    @Override
    public Stream<T> unordered() {
        return new ObservedStream<>(stream.unordered(), reading);
    }

    @Override
    public Stream<T> onClose(Runnable closeHandler) {
        return new ObservedStream<>(stream.onClose(closeHandler), reading);
    }

    @Override
    public IntStream mapToInt(ToIntFunction<? super T> mapper) {
        return throughSpliterator().mapToInt(mapper);
    }

    @Override
    public IntStream flatMapToInt(Function<? super T, ? extends IntStream> mapper) {
        return throughSpliterator().flatMapToInt(mapper);
    }

    @Override
    public LongStream mapToLong(ToLongFunction<? super T> mapper) {
        return throughSpliterator().mapToLong(mapper);
    }

    @Override
    public LongStream flatMapToLong(Function<? super T, ? extends LongStream> mapper) {
        return throughSpliterator().flatMapToLong(mapper);
    }

    @Override
    public DoubleStream mapToDouble(ToDoubleFunction<? super T> mapper) {
        return throughSpliterator().mapToDouble(mapper);
    }

    @Override
    public DoubleStream flatMapToDouble(Function<? super T, ? extends DoubleStream> mapper) {
        return throughSpliterator().flatMapToDouble(mapper);
    }

    @Override
    public void forEach(Consumer<? super T> action) {
        reading.run(() -> stream.forEach(action));
    }

    @Override
    public void forEachOrdered(Consumer<? super T> action) {
        reading.run(() -> stream.forEachOrdered(action));
    }

    @Override
    public Object[] toArray() {
        return reading.get(stream::toArray);
    }

    @Override
    public <A> A[] toArray(IntFunction<A[]> generator) {
        return reading.get(() -> stream.toArray(generator));
    }

    @Override
    public T reduce(T identity, BinaryOperator<T> accumulator) {
        return reading.get(() -> stream.reduce(identity, accumulator));
    }

    @Override
    public Optional<T> reduce(BinaryOperator<T> accumulator) {
        return reading.get(() -> stream.reduce(accumulator));
    }

    @Override
    public <U> U reduce(U identity, BiFunction<U, ? super T, U> accumulator, BinaryOperator<U> combiner) {
        return reading.get(() -> stream.reduce(identity, accumulator, combiner));
    }

    @Override
    public <R> R collect(Supplier<R> supplier, BiConsumer<R, ? super T> accumulator, BiConsumer<R, R> combiner) {
        return reading.get(() -> stream.collect(supplier, accumulator, combiner));
    }

    @Override
    public <R, A> R collect(Collector<? super T, A, R> collector) {
        return reading.get(() -> stream.collect(collector));
    }

    @Override
    public Optional<T> min(Comparator<? super T> comparator) {
        return reading.get(() -> stream.min(comparator));
    }

    @Override
    public Optional<T> max(Comparator<? super T> comparator) {
        return reading.get(() -> stream.max(comparator));
    }

    @Override
    public long count() {
        return reading.get(stream::count);
    }

    @Override
    public boolean anyMatch(Predicate<? super T> predicate) {
        return reading.get(() -> stream.anyMatch(predicate));
    }

    @Override
    public boolean allMatch(Predicate<? super T> predicate) {
        return reading.get(() -> stream.allMatch(predicate));
    }

    @Override
    public boolean noneMatch(Predicate<? super T> predicate) {
        return reading.get(() -> stream.noneMatch(predicate));
    }

    @Override
    public Optional<T> findFirst() {
        return reading.get(stream::findFirst);
    }

    @Override
    public Optional<T> findAny() {
        return reading.get(stream::findAny);
    }

    @Override
    public boolean isParallel() {
        return stream.isParallel();
    }

    @Override
    public void close() {
        reading.run(stream::close);
    }

    @Override
    public Iterator<T> iterator() {
        return Spliterators.iterator(spliterator());
    }
}
