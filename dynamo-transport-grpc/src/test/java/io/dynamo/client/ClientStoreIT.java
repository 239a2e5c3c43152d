package io.dynamo.client;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import java.util.Map;

/** The stores of a remote client keep the contract. */
class ClientStoreIT extends StoreContract {

    @Override
    Dynamo open(Clusters cluster) {
        return DynamoClient.connect(
                DynamoConfig.of(Map.of("client.seeds", cluster.seed("a"), "client.timeout", "30s")));
    }
}
