package io.dynamo.core.replica;

/** Says whether the retry of an old write may still be on its way to this replica (ADR 0004). */
public enum Outage {
    /** All members are connected, and have received the writes that they missed. */
    NONE,
    /** A member has just failed, returned or restarted. */
    CHANGED,
    /** A member is still missing, or handoff and anti-entropy may not have caught up. */
    CONTINUES
}
