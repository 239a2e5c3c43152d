/**
 * Implements puts, deletes and updates, and coalesces those of one key. Depends on {@code operation}.
 *
 * <pre>{@code
 * update(key, change), all within one timeout
 *
 *   WAITING ---- earlier operations on the key have ended ------> READING
 *     +--------- an earlier update passes on its change ------> FOLLOWING
 *     \--------- three quarters of the timeout have passed ----> FAILED
 *   READING ---- get, apply the change to the merged value -----> WRITING
 *     \--------- nothing to change or to merge ----------------> DONE
 *   WRITING ---- put succeeds ----------------------------------> DONE
 *     +-> WRITING: outcome UNKNOWN: send the same write again after a pause, until the timeout ends
 *     +-> READING: NOT_APPLIED, too few replicas or overload: start again; three tries in all
 *   FOLLOWING -- add the change; the leader's put succeeds -----> DONE
 *     +-> WRITING: the leader gives up with UNKNOWN: send its write again
 *     +-> WAITING: NOT_APPLIED, or too late for the write; the third try shares nothing (ADR 0061)
 * }</pre>
 */
@NullMarked
package io.dynamo.internal.update;

import org.jspecify.annotations.NullMarked;
