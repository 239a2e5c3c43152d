package io.dynamo.core.link;

import io.dynamo.spi.Address;
import io.dynamo.testsupport.Golden;
import org.junit.jupiter.api.Test;

class KnownAddressesTest {

    @Test
    void linkedAddress_matchesItsGoldenBytes() {
        Golden.check("linked-address", KnownAddresses.encode(new Address("own", 7101), new Address("::1", 7102)));
    }
}
