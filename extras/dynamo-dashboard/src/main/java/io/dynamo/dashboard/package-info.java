/**
 * The dashboard of a running cluster. An application starts it with {@link io.dynamo.dashboard.Dashboard}.
 *
 * <p>The subpackages are internal. Each may use the ones after it in this list: {@code page}, {@code model},
 * {@code backend}, {@code http}. All of them access nodes only through the API and {@code io.dynamo.internal}.
 */
@NullMarked
package io.dynamo.dashboard;

import org.jspecify.annotations.NullMarked;
