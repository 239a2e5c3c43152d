package io.dynamo.json.internal.mapping;

/**
 * Marks the record of a counter. It tolerates no other fields, and each of its updates survives a concurrent delete.
 */
public interface CounterRecord {}
