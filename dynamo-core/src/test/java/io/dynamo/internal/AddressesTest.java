package io.dynamo.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:7000, 10.0.0.1",
        "' Shop_dynamo.example-1.org:7000\r', Shop_dynamo.example-1.org",
        "[::1]:7000, ::1",
        "::1:7000, ::1",
        "[fe80::1%eth0]:7000, fe80::1%eth0"
    })
    void parse_hostAndPort_isRead(String text, String host) {
        assertThat(Addresses.parse(text)).contains(new Address(host, 7000));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "a:",
                ":1",
                "a:65536",
                "a:-1",
                "http://a:1",
                "a:1 b:2",
                "a:1;b:2",
                "a:1,b:2",
                "a:1:2",
                "fd00::1",
                "[::1]",
                "[::1:1",
                "[a]:1"
            })
    void parse_anythingElse_isEmpty(String text) {
        assertThat(Addresses.parse(text)).isEmpty();
    }
}
