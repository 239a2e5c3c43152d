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
                    .in("mapping/Edit", "CounterRecord.class.isAssignableFrom(type) || !changed.exists()", "true")
                    .failsTest("RecordRulesTest", "editBesideADelete_leavesNoRecord"),
            named("a delete of a record does not wait for other regions")
                    .in("WriteRequest", "if (plan.awaitsAll()) {", "if (false) {")
                    .breaks("I5")
                    .inProfile("remote-deletes"),
            named("a put of a record loses to an earlier delete")
                    .in("LastCall", "put.rank() > deleteMillis", "false")
                    .breaks("I1")
                    .inProfile("healing"),
            named("a record that is created again inherits an edit of the deleted one")
                    .in("LostEdits", "return deleteMillis != RemovalTimes.NEVER", "return false")
                    .breaks("I5")
                    .inProfile("healing")
                    .failsTest("RecordRulesTest", "editBesideADelete_staysOutOfANewRecord"),
            named("an add to a counter loses to a delete")
                    .in("mapping/Edit", "CounterRecord.class.isAssignableFrom(type) || ", "")
                    .breaks("I1", "I6")
                    .failsTest("RecordRulesTest", "addBesideADelete_staysInACounter"),
            named("an addition to a collection of a record loses to its removal")
                    .in("mapping/Edit", "hasAdded && collection.hasValue()", "false")
                    .failsTest("RecordRulesTest", "additionBesideTheRemovalOfItsSet_stays"),
            named("equal inserts into a list of a record count once")
                    .in("ListEdit", "edit.tag()", "\"\"")
                    .failsTest("RecordRulesTest", "equalAppends_allCount"),
            named("a put of a record increments a sum")
                    .in("mapping/Shape", "if (edit.isPut) {", "if (false) {")
                    .breaks("I3")
                    .failsTest("RecordRulesTest", "equalPuts_setASumOnce"),
            named("a put of a record clears it first")
                    .in(
                            "RecordWriter",
                            "        JsonNode before;\n",
                            "JsonNode before; edit.root().children().forEach(edit::remove);"
                                    + " if (edit.isPut) return corrections.write(key, edit, tools.jackson.databind.node.MissingNode.getInstance(),"
                                    + " fullJson(exact, after)).document().markPut(undeclared(edit));")
                    .breaks("I1", "RECORD")
                    .failsTest("RecordPutTest", "put_ofAnOlderClass_keepsNewerFields"));
}
