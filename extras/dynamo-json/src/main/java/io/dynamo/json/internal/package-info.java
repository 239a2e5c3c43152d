/** Provides services to the other modules of this library. Applications must not use this package. */
@NullMarked
package io.dynamo.json.internal;

import org.jspecify.annotations.NullMarked;
