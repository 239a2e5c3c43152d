/** Fails the build if it breaks a program that follows the manual of the release. See docs/internals/gates.md. */
@NullMarked
package io.dynamo.apicheck;

import org.jspecify.annotations.NullMarked;
