/** Starts the shop: its nodes, the cart service, the web page, metrics and the dashboard. */
@NullMarked
package io.dynamo.examples.cart;

import org.jspecify.annotations.NullMarked;
