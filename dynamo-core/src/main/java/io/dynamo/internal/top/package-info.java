/**
 * Finds the busiest keys of a cluster, for {@code dynamo top}. Each member counts the calls that it receives in a {@link
 * io.dynamo.internal.top.KeyCounter}, and the client adds up their results. Nodes exchange no messages for this.
 */
@NullMarked
package io.dynamo.internal.top;

import org.jspecify.annotations.NullMarked;
