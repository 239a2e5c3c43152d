/**
 * Reports each call of the application to a {@link io.dynamo.internal.observe.CallObserver}, for traces and timers. It
 * does not depend on Micrometer, which is optional.
 */
@NullMarked
package io.dynamo.internal.observe;

import org.jspecify.annotations.NullMarked;
