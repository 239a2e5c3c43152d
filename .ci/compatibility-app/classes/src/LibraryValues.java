package io.dynamo.json;

import static io.dynamo.json.Corpus.with;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Range;
import com.google.common.math.StatsAccumulator;
import com.google.common.net.HostAndPort;
import com.google.common.primitives.UnsignedLong;
import com.google.common.util.concurrent.AtomicDouble;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap;
import it.unimi.dsi.fastutil.ints.IntArrayFIFOQueue;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.apache.commons.collections4.bag.HashBag;
import org.apache.commons.collections4.multimap.ArrayListValuedHashMap;
import org.apache.commons.collections4.multimap.HashSetValuedHashMap;
import org.apache.commons.collections4.queue.CircularFifoQueue;
import org.apache.commons.lang3.math.Fraction;
import org.apache.commons.lang3.mutable.MutableInt;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.bson.Document;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.eclipse.collections.impl.list.mutable.FastList;
import org.eclipse.collections.impl.list.mutable.primitive.DoubleArrayList;
import org.eclipse.collections.impl.list.mutable.primitive.IntArrayList;
import org.eclipse.collections.impl.map.mutable.UnifiedMap;
import org.eclipse.collections.impl.map.mutable.primitive.IntIntHashMap;
import org.eclipse.collections.impl.multimap.list.FastListMultimap;
import org.eclipse.collections.impl.set.mutable.UnifiedSet;
import org.eclipse.collections.impl.set.mutable.primitive.LongHashSet;
import org.joda.time.DateTime;
import org.joda.time.Instant;
import org.joda.time.LocalDate;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.Point;

/** Adds values of common libraries to a {@link Corpus}. */
final class LibraryValues {
    private LibraryValues() {}

    static void addTo(Corpus corpus) {
        guavaCollections(corpus);
        guavaValues(corpus);
        apacheCommons(corpus);
        eclipseCollections(corpus);
        fastutil(corpus);
        timeAndGeometry(corpus);
        dataFormats(corpus);
    }

    private static void guavaCollections(Corpus corpus) {
        record AnyList(@Whole List<String> value) {}
        corpus.add("Guava ImmutableList as List", () -> new AnyList(ImmutableList.of("a", "b")));

        record FixedList(@Whole ImmutableList<String> value) {}
        corpus.add("Guava ImmutableList", () -> new FixedList(ImmutableList.of("a", "b")));

        record AnyMap(@Whole Map<String, Integer> value) {}
        corpus.add("Guava ImmutableMap as Map", () -> new AnyMap(ImmutableMap.of("a", 1)));

        record AnyQueue(@Whole Queue<String> value) {}
        corpus.add(
                "Guava EvictingQueue as Queue",
                () -> new AnyQueue(with(EvictingQueue.create(2), queue -> queue.add("a"))));

        record AnyMultimap(@Whole Multimap<String, Integer> value) {}
        corpus.add("Guava Multimap", () -> new AnyMultimap(multimap()));

        record Lists(@Whole ArrayListMultimap<String, Integer> value) {}
        corpus.add("Guava ArrayListMultimap", () -> new Lists(ArrayListMultimap.create(multimap())));

        record Sets(@Whole HashMultimap<String, Integer> value) {}
        corpus.add("Guava HashMultimap", () -> new Sets(HashMultimap.create(multimap())));

        record Linked(@Whole LinkedListMultimap<String, Integer> value) {}
        corpus.add("Guava LinkedListMultimap", () -> new Linked(LinkedListMultimap.create(multimap())));

        record Tagged(@Whole Article value) {}
        corpus.add(
                "Guava ArrayListMultimap in a bean",
                () -> new Tagged(with(new Article(), article -> article.tags.put("a", "b"))));

        record Counts(@Whole HashMultiset<String> value) {}
        corpus.add("Guava HashMultiset", () -> new Counts(HashMultiset.create(List.of("a", "a"))));

        record BothWays(@Whole HashBiMap<String, Integer> value) {}
        corpus.add("Guava HashBiMap", () -> new BothWays(HashBiMap.create(Map.of("a", 1))));

        record Table(@Whole HashBasedTable<String, String, Integer> value) {}
        corpus.add(
                "Guava HashBasedTable",
                () -> new Table(with(HashBasedTable.create(), table -> table.put("a", "b", 1))));
    }

    private static void guavaValues(Corpus corpus) {
        record Interval(@Whole Range<Integer> value) {}
        corpus.add("Guava Range", () -> new Interval(Range.closed(1, 2)));

        record Real(@Whole AtomicDouble value) {}
        corpus.add("Guava AtomicDouble", () -> new Real(new AtomicDouble(1.5)));

        record Unsigned(@Whole UnsignedLong value) {}
        corpus.add("Guava UnsignedLong", () -> new Unsigned(UnsignedLong.MAX_VALUE));

        record Address(@Whole HostAndPort value) {}
        corpus.add("Guava HostAndPort", () -> new Address(HostAndPort.fromString("a:1")));

        record Statistics(@Whole StatsAccumulator value) {}
        corpus.add(
                "Guava StatsAccumulator",
                () -> new Statistics(with(new StatsAccumulator(), stats -> stats.addAll(1, 2))));
    }

    private static void apacheCommons(Corpus corpus) {
        record Lists(@Whole ArrayListValuedHashMap<String, Integer> value) {}
        corpus.add("Commons ArrayListValuedHashMap", () -> new Lists(new ArrayListValuedHashMap<>(Map.of("a", 1))));

        record Sets(@Whole HashSetValuedHashMap<String, Integer> value) {}
        corpus.add("Commons HashSetValuedHashMap", () -> new Sets(new HashSetValuedHashMap<>(Map.of("a", 1))));

        record Ring(@Whole CircularFifoQueue<String> value) {}
        corpus.add("Commons CircularFifoQueue", () -> new Ring(new CircularFifoQueue<>(List.of("a", "b"))));

        record Counts(@Whole HashBag<String> value) {}
        corpus.add("Commons HashBag", () -> new Counts(new HashBag<>(List.of("a", "a"))));

        record AnyPair(@Whole Pair<String, Integer> value) {}
        corpus.add("Commons Pair", () -> new AnyPair(Pair.of("a", 1)));

        record Mutable(@Whole MutablePair<String, Integer> value) {}
        corpus.add("Commons MutablePair", () -> new Mutable(MutablePair.of("a", 1)));

        record Counter(@Whole MutableInt value) {}
        corpus.add("Commons MutableInt", () -> new Counter(new MutableInt(3)));

        record Ratio(@Whole Fraction value) {}
        corpus.add("Commons Fraction", () -> new Ratio(Fraction.getFraction(1, 3)));
    }

    private static void eclipseCollections(Corpus corpus) {
        record Names(@Whole FastList<String> value) {}
        corpus.add("Eclipse FastList", () -> new Names(FastList.newListWith("a")));

        record Tags(@Whole UnifiedSet<String> value) {}
        corpus.add("Eclipse UnifiedSet", () -> new Tags(UnifiedSet.newSetWith("a")));

        record Counts(@Whole UnifiedMap<String, Integer> value) {}
        corpus.add("Eclipse UnifiedMap", () -> new Counts(UnifiedMap.newWithKeysValues("a", 1)));

        record Ints(@Whole IntArrayList value) {}
        corpus.add("Eclipse IntArrayList", () -> new Ints(IntArrayList.newListWith(1, 2, 3)));

        record Doubles(@Whole DoubleArrayList value) {}
        corpus.add("Eclipse DoubleArrayList", () -> new Doubles(DoubleArrayList.newListWith(1, 2, 3)));

        record Longs(@Whole LongHashSet value) {}
        corpus.add("Eclipse LongHashSet", () -> new Longs(LongHashSet.newSetWith(1, 200, 3000)));

        record IntsByInt(@Whole IntIntHashMap value) {}
        corpus.add("Eclipse IntIntHashMap", () -> new IntsByInt(IntIntHashMap.newWithKeysValues(5, 6)));

        record Lists(@Whole FastListMultimap<String, Integer> value) {}
        corpus.add(
                "Eclipse FastListMultimap",
                () -> new Lists(with(new FastListMultimap<>(), lists -> lists.put("a", 1))));
    }

    private static void fastutil(Corpus corpus) {
        record Longs(@Whole LongArrayList value) {}
        corpus.add("fastutil LongArrayList", () -> new Longs(LongArrayList.of(1, 2, 3)));

        record Distinct(@Whole LongOpenHashSet value) {}
        corpus.add("fastutil LongOpenHashSet", () -> new Distinct(LongOpenHashSet.of(1, 2, 3)));

        record IntsByInt(@Whole Int2IntOpenHashMap value) {}
        corpus.add("fastutil Int2IntOpenHashMap", () -> new IntsByInt(new Int2IntOpenHashMap(Map.of(1, 2))));

        record Line(@Whole IntArrayFIFOQueue value) {}
        corpus.add(
                "fastutil IntArrayFIFOQueue", () -> new Line(with(new IntArrayFIFOQueue(), queue -> queue.enqueue(4))));
    }

    private static void timeAndGeometry(Corpus corpus) {
        record Zoned(@Whole DateTime value) {}
        corpus.add("Joda DateTime", () -> new Zoned(DateTime.parse("2020-03-01T00:30:00+02:00")));

        record Moment(@Whole Instant value) {}
        corpus.add("Joda Instant", () -> new Moment(new Instant(5)));

        record Day(@Whole LocalDate value) {}
        corpus.add("Joda LocalDate", () -> new Day(new LocalDate(2020, 3, 1)));

        record Position(@Whole Coordinate value) {}
        corpus.add("JTS Coordinate", () -> new Position(new Coordinate(1, 2)));

        record Bounds(@Whole Envelope value) {}
        corpus.add("JTS Envelope", () -> new Bounds(new Envelope(1, 2, 3, 4)));

        record Place(@Whole Point value) {}
        corpus.add("JTS Point", () -> new Place(new GeometryFactory().createPoint(new Coordinate(1, 2))));
    }

    private static void dataFormats(Corpus corpus) {
        record Identifier(@Whole ObjectId value) {}
        corpus.add("BSON ObjectId", () -> new Identifier(new ObjectId("507f1f77bcf86cd799439011")));

        record Decimal(@Whole Decimal128 value) {}
        corpus.add("BSON Decimal128", () -> new Decimal(Decimal128.parse("1.50")));

        record Fields(@Whole Document value) {}
        corpus.add("BSON Document", () -> new Fields(new Document("a", "b")));
        corpus.add("BSON Document with a Long", () -> new Fields(new Document("a", 1L)));

        record Tree(@Whole JsonElement value) {}
        corpus.add("Gson JsonElement", () -> new Tree(JsonParser.parseString("[1]")));

        record Message(@Whole Timestamp value) {}
        corpus.add(
                "protobuf message",
                () -> new Message(Timestamp.newBuilder().setSeconds(5).build()));

        record Bytes(@Whole ByteString value) {}
        corpus.add("protobuf ByteString", () -> new Bytes(ByteString.copyFromUtf8("a")));
    }

    private static Multimap<String, Integer> multimap() {
        return ImmutableMultimap.of("a", 1);
    }

    static class Article {
        ArrayListMultimap<String, String> tags = ArrayListMultimap.create();
    }
}
