package io.dynamo.json;

import static io.dynamo.json.Writers.merge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.dynamo.api.document.Document;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes lists as other languages do. A patch is written as "operation path value; ...", with single quotes. */
class ListPatchTest {
    record Task(@Id String id, String text, @Sum int votes) {}

    record Board(List<Double> log, List<Task> tasks) {}

    private static final Board NEW = new Board(List.of(), List.of());
    private static final Task A = new Task("a", "x", 1);
    private static final Task B = new Task("b", "y", 0);

    private final Writers writers = new Writers();
    private final Document start = writers.put(Document.EMPTY, NEW, new Board(List.of(2.0, 1.0, 2.0), List.of(B, A)));
    private long millis = 1_900_000_000_000L;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add /log 2.0; add /log null; add /log 2.0           | [2.0,1.0,2.0,2.0,null,2.0]
            add /log 2; drop /log 2; drop /log 9; add /log 2    | [1.0,2]
            add /log 7; set /log [1,5,2]; add /log 0            | [1.0,5,2.0,0]
            set /log []; add /log 2; add /log 1                 | [2,1]
            add /log 7; remove /log; add /log 2; add /log 1     | [1,2]
            ensure /tasks id; set /tasks/b/text 'z'             | [{'id':'b','text':'z'},{'id':'a','text':'x','votes':1}]
            remove /tasks/b; remove /tasks/c; inc /tasks/a/votes | [{'id':'a','text':'x','votes':2}]
            drop /tasks 'a'; drop /tasks {'id':'b'}             | 'tasks':[]
            remove /tasks/b; add /tasks {'id':'b','text':''}    | 'votes':1},{'id':'b','text':''}]
            set /tasks/a {'id':'a','n':1}                       | 'y'},{'id':'a','n':1}]
            add /tasks {'id':'/~=#1'}; inc /tasks/~1~0=#1/n     | {'id':'/~=#1','n':1}]
            ensure /a/b; add /a/b 2; add /a/b 1; add /a/b 2     | {'b':[2,1,2]}
            set /a [{'k':2},{'k':1}]; ensure /a k; inc /a/1/n   | [{'k':2},{'k':1,'n':1}]
            add /a 1; ensure /a; drop /a 1                      | 'a':[]
            ensure /tasks/a/sub k; add /tasks/a/sub {'k':1}; inc /tasks/a/sub/1/n | 'sub':[{'k':1,'n':1}]
            """)
    void changes_inOnePatchOrSeveral_giveTheSameArray(String changes, String expected) {
        Document stepwise = start;
        for (String change : changes.split("; ")) {
            stepwise = patch(stepwise, change);
        }

        assertThat(json(patch(start, changes))).contains(expected).isEqualTo(json(stepwise));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add /tasks {'id':'a'}              | needs a distinct 'id', but has id=
            add /tasks {'id':null}             | but has none
            add /tasks {'id':'c','':1}         | a name for each member
            set /tasks [{'id':'c'},{'id':'c'}] | more than one element
            set /tasks/0/text 'z'              | /tasks has no element with id = 0
            set /tasks/'a'/text 'z'            | has no element
            set /tasks/ 1                      | has no element
            set /tasks/a {'id':'b'}            | the same id
            set /tasks/a/id 'c'                | cannot be changed
            remove /tasks/a/                   | cannot be changed
            remove /log/0                      | a list without ids
            inc /log                           | a whole number
            ensure /tasks text                 | is stored as a list with @Id on 'id'
            ensure /tasks/a                    | needs an array
            ensure /a k=                       | a name without '='
            """)
    void change_thatWouldDamageAList_isRefused(String change, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patch(start, change))
                .withMessageContaining(message);
    }

    @Test
    void setOfAnArray_besideAJavaUpdate_writesOnlyTheDifference() {
        Document java = writers.put(start, NEW, new Board(List.of(2.0, 2.0), List.of(B, new Task("a", "new", 3))));
        Document other =
                patch(start, "set /log [2,1,2,3]; set /tasks [{'id':'a','text':'x','votes':1},{'id':'b','text':'z'}]");

        assertThat(writers.read(merge(java, other), NEW))
                .isEqualTo(new Board(List.of(2.0, 2.0, 3.0), List.of(new Task("a", "new", 3), new Task("b", "z", 0))));
    }

    @Test
    void appends_thatEachCreateTheList_areOrderedByTime() {
        Document merged = start;
        for (int i = 9; i > 5; i--) {
            merged = merge(merged, patch(Document.EMPTY, "ensure /log; add /log " + i));
        }

        assertThat(json(merged)).contains("[2.0,1.0,2.0,9,8,7,6]");
    }

    @Test
    void edit_besideADelete_leavesAnEmptyList() {
        Document merged = merge(writers.stamp(start.clear()), patch(start, "inc /tasks/a/votes"));

        assertThat(json(merged)).isEqualTo("{'tasks':[]}");
        assertThat(json(patch(merged, "add /tasks {'id':'a'}"))).isEqualTo("{'tasks':[{'id':'a'}]}");
    }

    @Test
    void editOfAMissingList_besideItsCreation_addsNoElement() {
        assertThat(json(merge(start, patch(Document.EMPTY, "inc /tasks/z/votes"))))
                .isEqualTo(json(start));
    }

    @Test
    void ensureList_restoresALostMarker() {
        assertThat(json(patch(start.remove("/tasks/"), "ensure /tasks id"))).isEqualTo(json(start));
    }

    @Test
    void add_belowANullThatHidesACollection_isVisible() {
        Document hidden = merge(
                patch(patch(Document.EMPTY, "add /m/set 1"), "ensure /m/list id"),
                patch(Document.EMPTY, "set /m null"));

        assertThat(json(patch(hidden, "add /m/set 2"))).isEqualTo("{'m':{'set':[2]}}");
        assertThat(json(patch(hidden, "add /m/list {'id':2}"))).isEqualTo("{'m':{'list':[{'id':2}]}}");
    }

    @Test
    void pathIntoASet_thatHasSurvivedADelete_isRefused() {
        Document first = patch(Document.EMPTY, "add /s 1");
        Document survivor = merge(writers.stamp(first.clear()), patch(first, "add /s 2"));

        assertThatThrownBy(() -> patch(survivor, "set /s/0 5")).hasMessageContaining("/s = [2]");
    }

    @Test
    void element_appendedBesideANull_canBeEdited() {
        Document merged = merge(patch(start, "add /tasks {'id':'c'}"), patch(start, "set /tasks null"));

        assertThat(json(patch(merged, "inc /tasks/c/votes"))).contains("[{'id':'c','votes':1}]");
    }

    @Test
    void randomPatchesAndMerges_leaveAListThatBothLanguagesReadAlike() {
        List<String> changes = List.of(
                "ensure /tasks id; remove /tasks/#; add /tasks {'id':'#'}; inc /tasks/#/votes",
                "ensure /tasks id; drop /tasks '#'",
                "set /tasks [{'id':'#'},{'id':'a','text':'#'}]",
                "remove /tasks; add /tasks {'id':'#'}",
                "set /tasks null");
        Random random = new Random(1);
        Document[] replicas = {start, start, start};
        for (int step = 0; step < 1_000; step++) {
            int at = random.nextInt(replicas.length);
            String change = changes.get(random.nextInt(changes.size())).replace("#", "" + random.nextInt(3));
            Document changed =
                    random.nextInt(10) == 0 ? writers.stamp(replicas[at].clear()) : patch(replicas[at], change);
            replicas[at] = merge(changed, replicas[random.nextInt(replicas.length)]);

            assertThat(writers.read(replicas[at], NEW).tasks)
                    .as("step %d: %s", step, replicas[at])
                    .isEqualTo(Jackson.MAPPER.readValue(Json.of(replicas[at]), Board.class).tasks);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ensure /a k; add /a {'k':'new#'}", "drop /a #", "remove /a/#", "set /a/#/n 1"})
    void hundredChanges_ofALongList_costLittleMoreThanOne(String change) {
        Document large = patch(start, "ensure /a k; set /a [" + repeat(1_000, "{'k':#}", ",") + "]");
        long one = allocatedBy(() -> patch(large, repeat(1, change, "; ")));

        assertThat(allocatedBy(() -> patch(large, repeat(100, change, "; ")))).isLessThan(3 * one);
    }

    @Test
    void list_thatMultipliesALongName_isRefusedBeforeItFillsTheHeap() {
        String name = "n".repeat(100_000);
        String numbers = "[" + repeat(2_000, "#", ",") + "]";
        String wide = "{'id':'" + name + "'," + repeat(2_000, "'#':1", ",") + "}";
        for (String changes : List.of(
                "ensure /" + name + "; set /" + name + " " + numbers,
                "set /" + name + " " + numbers + "; ensure /" + name,
                "add /tasks " + wide,
                "set /a [" + wide + "]; ensure /a id")) {
            assertThat(allocatedBy(() -> assertThatIllegalArgumentException()
                            .isThrownBy(() -> patch(start, changes))
                            .withMessageContaining("limits.value")))
                    .isLessThan(40 << 20);
        }
    }

    private Document patch(Document stored, String changes) {
        JsonPatch patch = new JsonPatch(stored, 1 << 20, millis++);
        for (String change : changes.replace('\'', '"').split("; ")) {
            String[] words = (change + " ").split(" ", -1);
            switch (words[0]) {
                case "set" -> patch.set(words[1], words[2]);
                case "remove" -> patch.remove(words[1]);
                case "add" -> patch.addElement(words[1], words[2]);
                case "drop" -> patch.removeElement(words[1], words[2]);
                case "inc" -> patch.increment(words[1], 1);
                case "ensure" -> patch.ensureList(words[1], words[2]);
                default -> throw new AssertionError(change);
            }
        }
        return writers.stamp(patch.document());
    }

    private static String json(Document document) {
        return Json.of(document).replace('"', '\'');
    }

    private static String repeat(int count, String text, String separator) {
        return IntStream.range(0, count)
                .mapToObj(i -> text.replace("#", "" + i))
                .collect(Collectors.joining(separator));
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
