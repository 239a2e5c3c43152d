/** Supports the tests of this repository with child processes, free ports and certificates. It is not published. */
@NullMarked
package io.dynamo.testsupport;

import org.jspecify.annotations.NullMarked;
