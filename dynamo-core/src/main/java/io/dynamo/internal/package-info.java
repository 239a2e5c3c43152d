/**
 * Holds the code that an embedded node and a remote client share. Not for applications or plug-ins: it changes without
 * notice.
 *
 * <p>{@link io.dynamo.internal.store.Stores} puts codecs, merging, deadlines and {@code update} on top of a
 * {@link io.dynamo.spi.internal.ByteStore}. The application's code runs on its own thread in blocking calls, and on callback
 * threads in asynchronous ones; never on a thread of the node or of the network.
 *
 * <pre>{@code
 * store --> bulk --> update --> operation --> runtime
 * store --> watch --> operation
 * }</pre>
 */
@NullMarked
package io.dynamo.internal;

import org.jspecify.annotations.NullMarked;
