package io.dynamo.json;

/**
 * The ways in which two concurrent calls on a record may differ from both of their serial orders. Each has one sentence
 * in {@code docs/corner-cases.md}, which begins as given here.
 */
enum Anomaly {
    ADDITION_SURVIVES_PUT("Added elements and increments survive a later put"),
    PUT_IS_A_DIFFERENCE("A later call that has not seen a put"),
    SUM_IS_A_DIFFERENCE("An update that sets a sum stores the difference"),
    CREATIONS_MERGE("If two calls create the same record or collection"),
    EDIT_IS_AN_INSERT("Editing an element of a set, or of a list without `@Id`, removes it and inserts another"),
    MOVE_IS_AN_INSERT("Moving an element of a list without `@Id` inserts it again"),
    ROTATION_IS_AN_APPEND("A move from end to end [can duplicate it]"),
    FUNCTION_SEES_OLD_RECORD("A function does not see the concurrent change");

    final String sentence;

    Anomaly(String sentence) {
        this.sentence = sentence;
    }
}
