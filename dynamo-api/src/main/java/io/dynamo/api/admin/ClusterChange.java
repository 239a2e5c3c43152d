package io.dynamo.api.admin;

/** A change of the running cluster, for {@link ClusterAdmin}: of its members, or of a store. */
public sealed interface ClusterChange permits MemberChange, StoreQuorum, StoreDrop {}
