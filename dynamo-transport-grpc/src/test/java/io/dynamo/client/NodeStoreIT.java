package io.dynamo.client;

import io.dynamo.api.Dynamo;

/** The stores of an embedded node keep the contract. */
class NodeStoreIT extends StoreContract {

    @Override
    Dynamo open(Clusters cluster) {
        return cluster.cluster().node("a");
    }
}
