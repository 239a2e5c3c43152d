package io.dynamo.core.wire;

/**
 * Asks an owner how much it stores of a partition, for the plan of a change.
 *
 * @param request the request id
 * @param partition the partition
 * @param timeoutMicros how long the sender waits
 */
public record SizeRequest(long request, int partition, long timeoutMicros) implements Message.Request {}
