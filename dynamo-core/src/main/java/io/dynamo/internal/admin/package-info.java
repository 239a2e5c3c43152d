/** Converts between protobuf messages, mostly administrative, and API types. Not for applications. Thread-safe. */
@NullMarked
package io.dynamo.internal.admin;

import org.jspecify.annotations.NullMarked;
