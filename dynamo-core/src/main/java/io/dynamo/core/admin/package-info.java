/**
 * Changes the cluster, reports its status, and lets tools look inside a node (ADR 0052).
 *
 * <p>May use all packages of core except {@code embedded}. Thread-safe; nothing here blocks.
 */
@NullMarked
package io.dynamo.core.admin;

import org.jspecify.annotations.NullMarked;
