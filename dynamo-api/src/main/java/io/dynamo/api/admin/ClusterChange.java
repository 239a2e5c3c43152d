package io.dynamo.api.admin;

/** A membership change or a change to a store, which {@link ClusterAdmin} applies to a running cluster. */
public sealed interface ClusterChange permits MembershipChange, StoreQuorum, StoreDrop {}
