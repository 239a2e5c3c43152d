package io.dynamo.api.admin;

/**
 * The cluster-wide settings of a store.
 *
 * @param name the name of the store
 * @param mode the treatment of concurrent writes
 * @param n the number of replicas that each key has now
 */
public record StoreView(String name, StoreMode mode, int n) {}
