package io.dynamo.backup;

/**
 * The progress of a backup or a restore.
 *
 * @param doing the current step, or what it waits for, as human-readable text
 * @param done the keys that this step has handled
 * @param total the keys that it will handle; an estimate in a backup, and 0 if it is not known
 */
public record Progress(String doing, long done, long total) {}
