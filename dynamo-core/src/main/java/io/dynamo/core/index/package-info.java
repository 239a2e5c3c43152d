/** The indexes of a node's records by their fields: which exist, and how their entries are stored and read (ADR 0079). */
@NullMarked
package io.dynamo.core.index;

import org.jspecify.annotations.NullMarked;
