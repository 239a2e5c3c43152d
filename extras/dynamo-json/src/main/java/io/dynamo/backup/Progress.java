package io.dynamo.backup;

/**
 * The progress of a backup or a restore.
 *
 * @param step the current step, or what it waits for, as human-readable text
 * @param done the number of keys that this step has handled
 * @param total the number of keys that it will handle; an estimate in a backup, and 0 if it is not known
 */
public record Progress(String step, long done, long total) {}
