/**
 * Connects the library to Spring Boot: a {@link io.dynamo.api.Dynamo} bean from the properties under {@code dynamo},
 * its health and its metrics, and a repository for Spring Session (ADR 0048). See {@code docs/spring.md}.
 *
 * <p>Depends on the api, the client, the metrics of core, and Spring. Its code runs on the application's threads.
 */
@NullMarked
package io.dynamo.spring;

import org.jspecify.annotations.NullMarked;
