/** The page of one store and its routes. Thread: a request blocks one thread of the HTTP server. */
@NullMarked
package io.dynamo.dashboard.page;

import org.jspecify.annotations.NullMarked;
