/**
 * Shopping carts that replicas can merge: {@link io.dynamo.api.cart.AddWinsCart}, and for teaching
 * {@link io.dynamo.api.cart.UnionCart}, the cart of the paper (Dynamo §4.4).
 *
 * <p>Depends on {@code io.dynamo.api}, its documents, and the JDK. All carts are immutable and thread-safe.
 */
@NullMarked
package io.dynamo.api.cart;

import org.jspecify.annotations.NullMarked;
