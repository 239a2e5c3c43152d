/** Connects the generated messages, most of them of administration, with the types of the API. Not for applications. Thread-safe. */
@NullMarked
package io.dynamo.internal.admin;

import org.jspecify.annotations.NullMarked;
