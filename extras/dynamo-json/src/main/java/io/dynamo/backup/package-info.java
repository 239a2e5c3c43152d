/**
 * Backs up a running cluster to one file, and restores it into any cluster. Start at {@link io.dynamo.backup.Backup} and
 * {@link io.dynamo.backup.Restore}.
 */
@NullMarked
package io.dynamo.backup;

import org.jspecify.annotations.NullMarked;
