/** Connects the generated messages of administration with the records of the API. Not for applications. Thread: any. */
@NullMarked
package io.dynamo.internal.admin;

import org.jspecify.annotations.NullMarked;
