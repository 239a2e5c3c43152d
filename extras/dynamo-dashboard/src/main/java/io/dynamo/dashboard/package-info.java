/**
 * The dashboard of a running cluster. An application starts it with {@link io.dynamo.dashboard.Dashboard}.
 *
 * <p>The packages below this one are internal. Each may use the ones after it: {@code page}, {@code load}, {@code model}, {@code backend},
 * {@code http}. All of them see nodes only through the API and {@code io.dynamo.internal}.
 */
@NullMarked
package io.dynamo.dashboard;

import org.jspecify.annotations.NullMarked;
