/** The cart service (Dynamo §4.4). You can copy this package: it needs only Dynamo, Javalin and Jackson. */
@NullMarked
package io.dynamo.examples.cart.service;

import org.jspecify.annotations.NullMarked;
