/**
 * The storage engine on RocksDB (Dynamo §5, local persistence component).
 *
 * <p>Depends only on the api, rocksdbjni and SLF4J. Reads run on the caller's thread. Each engine has one daemon thread
 * that commits writes in groups. RocksDB's own background threads are shared by all engines of the process.
 */
@NullMarked
package io.dynamo.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
