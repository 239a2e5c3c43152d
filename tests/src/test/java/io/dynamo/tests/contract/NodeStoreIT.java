package io.dynamo.tests.contract;

import io.dynamo.api.Dynamo;

/** The stores of an embedded node keep the contract. */
class NodeStoreIT extends StoreContract {

    @Override
    Dynamo open(GrpcCluster cluster) {
        return cluster.cluster().node("a");
    }
}
