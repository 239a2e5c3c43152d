/**
 * Helps test applications and plug-ins: a cluster simulator ({@code sim}), a history checker ({@code check}), and the
 * contracts of storage engines and transports ({@code contract}).
 */
@NullMarked
package io.dynamo.testkit;

import org.jspecify.annotations.NullMarked;
