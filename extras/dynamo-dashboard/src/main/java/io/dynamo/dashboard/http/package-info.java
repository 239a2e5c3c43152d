/**
 * JSON, error responses, input checks and static pages for Javalin routes. The examples use them for their own routes too.
 *
 * <p>Uses the api, Javalin and Jackson. Thread: any.
 */
@NullMarked
package io.dynamo.dashboard.http;

import org.jspecify.annotations.NullMarked;
