/**
 * The shopping cart service of the paper (Dynamo §4.4, §6.1), with nodes embedded in its own process. It has a REST
 * interface and a web page.
 *
 * <p>May use the api, the dashboard library, and the HTTP, JSON and metrics libraries. Node, storage and transport are
 * found at run time. A request runs on one thread of the HTTP server and blocks it for at most the request timeout.
 */
@NullMarked
package io.dynamo.examples.cart;

import org.jspecify.annotations.NullMarked;
