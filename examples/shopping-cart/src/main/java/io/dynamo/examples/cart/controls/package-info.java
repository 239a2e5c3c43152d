/** Lets the web page show the nodes, stop them and split their network. A real shop needs none of this. */
@NullMarked
package io.dynamo.examples.cart.controls;

import org.jspecify.annotations.NullMarked;
