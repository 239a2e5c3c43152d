package io.dynamo.core.replica;

import io.dynamo.spi.internal.RestoreLimits;

/**
 * Defines how requests of one store are coordinated.
 *
 * @param policy how replicas store the records
 * @param syncsOne whether one of the N replicas has to sync each write (Dynamo §6.1)
 * @param blindPut whether a write without a context is accepted
 * @param siblingsMax the maximum number of siblings after a write
 * @param siblingsWarn the number of siblings from which a warning is logged
 * @param recordBytesMax the maximum size of a record
 * @param restoreLimits the limits that replace these while a backup is restored
 */
public record StorePolicy(
        String name,
        RecordPolicy policy,
        boolean syncsOne,
        boolean blindPut,
        int siblingsMax,
        int siblingsWarn,
        int recordBytesMax,
        RestoreLimits restoreLimits) {

    /** Returns whether only the version with the highest timestamp is kept, as in mode {@code lww}. */
    public boolean lastWriteOnly() {
        return policy.lastWriteOnly();
    }

    /**
     * Returns whether a primary has to sync a delivered hint before the fallback deletes it. That is necessary if the
     * hint may be the only synced copy of the write, or the only copy outside a write buffer.
     */
    public boolean syncsHandovers() {
        return syncsOne || policy.aheadMax() > 0;
    }
}
