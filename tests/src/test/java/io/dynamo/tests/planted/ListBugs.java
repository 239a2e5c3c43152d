package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the lists of records. A single writer still reads back what it wrote: only merges show them. */
final class ListBugs {

    private ListBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name).breaks("LIST");
    }

    static final List<PlantedBug> ALL = List.of(
            named("a list without ids is one value")
                    .in(
                            "Shapes",
                            "return new Shape.Sequence(value, value, null);",
                            "return new Shape.Value(Jackson.MAPPER.getTypeFactory().constructCollectionType(List.class, element));")
                    .failsTest("ConcurrentListsTest", "insertsIntoOneGap_doNotInterleave"),
            named("a change of a list writes every position again")
                    .in("ListEdit", "item.position().compareTo(positions[i]) != 0", "true"),
            named("a change of a list renumbers the elements with ids")
                    .in("ListEdit", "kept.add(oldIndexes[i] >= 0", "kept.add(id == null && oldIndexes[i] >= 0")
                    .failsTest("ConcurrentListsTest", "laterEdit_doesNotUndoAMove"),
            named("a move in a list removes the element and inserts a copy")
                    .in(
                            "ListEdit",
                            "unmatched.getOrDefault(wanted.get(i), new ArrayDeque<>(0)).poll()",
                            "id == null ? null : unmatched.getOrDefault(wanted.get(i), new ArrayDeque<>(0)).poll()")
                    .in("ListEdit", "edit.tag()", "edit.millis + \".\"")
                    .failsTest("ConcurrentListsTest", "twoMoves_ofOneValue_leaveItOnce"),
            named("an edit in a list writes the element's position again")
                    .in(
                            "ListEdit",
                            "item.position().compareTo(positions[i]) != 0",
                            "item.position().compareTo(positions[i]) != 0 || id != null && after.get(i).isObject()")
                    .failsTest("ConcurrentListsTest", "laterEdit_doesNotUndoAMove"),
            named("concurrent inserts into one gap of a list get the same positions")
                    .in("mapping/Position", "name.hashCode()", "0")
                    .in("mapping/Position", "names.subList(start, end).hashCode()", "0")
                    .failsTest("ConcurrentListsTest", "insertsIntoOneGap_doNotInterleave"));
}
