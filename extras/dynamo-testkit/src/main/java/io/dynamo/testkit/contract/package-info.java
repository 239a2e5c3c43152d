/**
 * Holds the tests that every storage engine and every transport must pass; a plug-in extends them.
 *
 * <p>They need JUnit Jupiter and AssertJ on the class path.
 */
@NullMarked
package io.dynamo.testkit.contract;

import org.jspecify.annotations.NullMarked;
