/** The page of one store and its routes. A request blocks one thread of the HTTP server. */
@NullMarked
package io.dynamo.dashboard.page;

import org.jspecify.annotations.NullMarked;
