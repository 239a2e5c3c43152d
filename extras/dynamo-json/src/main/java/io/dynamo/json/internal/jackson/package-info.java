/**
 * Converts between objects and JSON with Jackson, and checks that nothing is lost on the way. It knows no documents.
 */
@NullMarked
package io.dynamo.json.internal.jackson;

import org.jspecify.annotations.NullMarked;
