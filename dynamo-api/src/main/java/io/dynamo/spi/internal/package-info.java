/** The types that the modules of this library share. Not part of the API: any release may change them. */
@NullMarked
package io.dynamo.spi.internal;

import org.jspecify.annotations.NullMarked;
