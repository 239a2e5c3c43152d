/**
 * Knows the members of the cluster (Dynamo §4.8): sends and answers heartbeats, and gossips.
 *
 * <p>Each second a node compares the cluster state, and what it knows of the members' data directories, with one random
 * member.
 *
 * <p>Start with {@link io.dynamo.core.membership.MembershipService}; {@code Handshake} makes each link. May use
 * {@code link}, {@code change}, {@code recovery} and the packages below them. Confined to the control lane.
 */
@NullMarked
package io.dynamo.core.membership;

import org.jspecify.annotations.NullMarked;
