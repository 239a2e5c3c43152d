package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs that break one of the three rules of records. */
final class RecordBugs {

    private RecordBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name).breaks("RECORD", "THREW");
    }

    static final List<PlantedBug> ALL = List.of(
            named("an edit of a record survives its delete")
                    .in("RecordMapper", "type == Counters.Counter.class || !edit.changed.exists()", "true")
                    .failsTest("RecordRulesTest", "editBesideADelete_leavesNoRecord"),
            named("a delete of a record does not wait for other regions")
                    .in("WriteRequest", "if (plan.awaitsAll()) {", "if (false) {")
                    .breaks("I5")
                    .inProfile("remote-deletes"),
            named("a put of a record loses to an earlier delete")
                    .in("LastCall", "put.rank() > deleteMillis", "false")
                    .breaks("I1")
                    .inProfile("healing"),
            named("an add to a counter loses to a delete")
                    .in("RecordMapper", "type == Counters.Counter.class || ", "")
                    .breaks("I1", "I6")
                    .failsTest("RecordRulesTest", "addBesideADelete_staysInACounter"),
            named("an addition to a collection of a record loses to its removal")
                    .in("json/Edit", "hasAdded && collection.value() != null", "false")
                    .failsTest("RecordRulesTest", "additionBesideTheRemovalOfItsSet_stays"),
            named("equal inserts into a list of a record count once")
                    .in("ListEdit", "edit.tag()", "\"\"")
                    .failsTest("RecordRulesTest", "equalAppends_allCount"),
            named("a put of a record increments a sum")
                    .in("json/Shape", "if (edit.isPut) {", "if (false) {")
                    .breaks("I3")
                    .failsTest("RecordRulesTest", "equalPuts_setASumOnce"),
            named("a put of a record clears it first")
                    .in(
                            "RecordMapper",
                            "return Optional.of(write(",
                            "edit.root().children().forEach(edit::remove); before = MissingNode.getInstance(); return Optional.of(write(")
                    .breaks("I1", "RECORD")
                    .failsTest("RecordPutTest", "put_ofAnOlderClass_keepsNewerFields"));
}
