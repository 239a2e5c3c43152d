/**
 * For operators: the health and status of a cluster, and changes of its members and stores. Start at {@link
 * io.dynamo.api.Dynamo#admin()}.
 *
 * <p>Does not depend on {@code io.dynamo.api}. Thread-safe.
 */
@NullMarked
package io.dynamo.api.admin;

import org.jspecify.annotations.NullMarked;
