/**
 * The HTTP server, with JSON, error responses, input checks and static pages.
 *
 * <p>Uses the api, the JDK's HTTP server and Jackson. Thread-safe.
 */
@NullMarked
package io.dynamo.dashboard.http;

import org.jspecify.annotations.NullMarked;
