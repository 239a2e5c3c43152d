/**
 * Converts between the types of the API and the messages of the gRPC services. Client and service share it. Thread-safe.
 */
@NullMarked
package io.dynamo.client.mapping;

import org.jspecify.annotations.NullMarked;
