package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.json.RecordClasses.Compiled;
import io.dynamo.testsupport.Golden;
import io.dynamo.testsupport.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks that a record is gone or intact in random histories of three writers, with compaction and expiry. */
@Tag("deep")
@Tag("nightly")
class RecordHistoryTest {
    private static final int CALLS = 40;

    private int reads;

    @Test
    void randomHistories_leaveNoRecordUnreadable_andNoValueThatNoCallWrote(@TempDir Path directory) throws Exception {
        List<FieldType> types = RecordClasses.typesOfTier();
        List<String> violations = new ArrayList<>();
        int histories = 0;
        for (Compiled compiled : RecordClasses.compile(types, directory)) {
            for (int seed = 0; seed < Tier.size(1, 20); seed++) {
                History history = new History(compiled, histories++);
                try {
                    history.run();
                } catch (AssertionError | ValueException | IllegalStateException | IllegalArgumentException e) {
                    violations.add(compiled + ": " + e.getMessage() + "\n  " + String.join("\n  ", history.log));
                }
            }
        }
        System.out.println(types.size() + " classes, " + histories + " histories, " + reads + " reads");

        assertThat(violations.stream().limit(3))
                .as("%d of %d histories", violations.size(), histories)
                .isEmpty();
    }

    /**
     * The bytes must not depend on how a write finds and checks its changes. If a write is meant to store other paths,
     * check that the earlier releases of document format 5 read them alike.
     */
    @Test
    void randomHistories_storeTheSameBytesAsBefore(@TempDir Path directory) throws Exception {
        List<FieldType> all = RecordClasses.allTypes();
        List<FieldType> types = IntStream.range(0, all.size())
                .filter(index -> index % 20 == 0)
                .mapToObj(all::get)
                .toList();
        List<String> lines = new ArrayList<>();
        for (Compiled compiled : RecordClasses.compile(types, directory)) {
            History history = new History(compiled, lines.size());
            history.run();
            lines.add(Long.toHexString(history.checksum.getValue()));
        }

        Golden.check("history-checksums", String.join("\n", lines));
    }

    private static final class Writer {
        Document document = Document.EMPTY;
        Document.@Nullable Dot dot;
    }

    private final class History {
        final List<String> log = new ArrayList<>();

        final CRC32 checksum = new CRC32();
        private final FieldType type;
        private final RecordCalls calls;
        private final SplittableRandom random;
        private final List<Writer> writers =
                Stream.generate(Writer::new).limit(3).toList();
        private final Set<String> written = new HashSet<>();
        private long lowWatermarkMillis;

        History(Compiled compiled, long seed) {
            this.type = compiled.type();
            this.calls = new RecordCalls(compiled);
            this.random = new SplittableRandom(seed);
        }

        void run() {
            for (int step = 1; step <= CALLS; step++) {
                int number = random.nextInt(3);
                Writer writer = writers.get(number);
                int event = random.nextInt(20);
                if (event == 0) {
                    log.add(number + " expires");
                    writer.document = Document.EMPTY;
                } else if (event <= 2) {
                    log.add(number + " compacts");
                    // A complete read has seen every change below the low watermark (ADR 0046).
                    lowWatermarkMillis = calls.millis + 31_000;
                    calls.millis += 61_000;
                    writer.document = mergeAll().compact(lowWatermarkMillis);
                } else if (event <= 10) {
                    int other = random.nextInt(3);
                    log.add(number + " hears from " + other);
                    writer.document = Writers.merge(writer.document, writers.get(other).document);
                }
                call(number, step);
                check(mergeAll());
            }
        }

        private void call(int number, int step) {
            Writer writer = writers.get(number);
            JsonNode old = check(writer.document);
            List<RecordCalls.Call> all = calls.all(old, step * 7);
            RecordCalls.Call call = all.get(random.nextInt(10) == 0 ? 0 : random.nextInt(all.size()));
            log.add(number + " " + call + " on " + old);
            // The clocks of the writers differ.
            long skewMillis = 2_500L * number;
            calls.millis += skewMillis;
            Document.Stamped stamped =
                    calls.change(call, writer.document).stamp(calls.nextId(), lowWatermarkMillis, writer.dot);
            calls.millis -= skewMillis;
            writer.document = Document.CODEC.decode(Document.CODEC.encode(stamped.document()));
            writer.dot = stamped.dot();
            checksum.update(Document.CODEC.encode(writer.document));
            checksum.update(Document.CODEC.encode(mergeAll()));

            JsonNode expected = call.model(old, Set.of());
            assertThat(calls.read(writer.document))
                    .as("the caller's own change")
                    .isEqualTo(expected);
            if (!expected.isMissingNode()) {
                type.flatten("", expected, written::add);
            }
        }

        private Document mergeAll() {
            return writers.stream()
                    .map(writer -> writer.document)
                    .reduce(Writers::merge)
                    .orElseThrow();
        }

        private JsonNode check(Document document) {
            reads++;
            JsonNode record = calls.read(document);
            if (!record.isMissingNode()) {
                type.flatten("", record, value -> {
                    if (!written.contains(value)) {
                        throw new AssertionError("no call wrote " + value);
                    }
                });
            }
            return record;
        }
    }
}
