/**
 * Checks the repository itself: its sources, its documents and their snippets.
 */
@NullMarked
package io.dynamo.tests.repository;

import org.jspecify.annotations.NullMarked;
