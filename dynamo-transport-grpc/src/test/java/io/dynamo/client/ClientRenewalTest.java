package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.transport.grpc.CapturedLog;
import io.dynamo.transport.grpc.Issued;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client refuses a renewal that the nodes would refuse. Its trust file starts with the CA "nodes" alone. */
class ClientRenewalTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "nodes,   nodes,   server,            nodes,   client authentication",
        "nodes,   clients, client,            nodes,   not in tls.trust",
        "clients, clients, server,            nodes,   client authentication",
        "clients, clients, client until:-P1D, nodes,   has expired",
        "clients, clients, client from:P1D,   nodes,   not valid yet",
        "nodes,   nodes,   client,            nodes,",
        "nodes,   nodes,   DNS:any-usage,     nodes,",
        "clients, clients, client,            nodes,",
        "nodes,   clients, client,            clients,",
        "nodes,   nodes,   client,            clients,"
    })
    void renewal_isRefusedOnlyIfItIsWorse(
            String issuer, String nextIssuer, String properties, String nextTrusted, String reason) throws Exception {
        renew(issuer, "client server", nextIssuer, properties, nextTrusted, reason);
    }

    /** The nodes may trust the CA "clients", which the client cannot know. */
    @ParameterizedTest
    @CsvSource({
        "until:PT1H, client,          not in tls.trust",
        "until:PT1M, client,",
        "until:-P1D, client,",
        "until:PT1M, client from:P1D, not valid yet"
    })
    void renewal_fromAnUnknownAuthority_isAdoptedJustBeforeExpiry(String expiry, String properties, String reason)
            throws Exception {
        renew("nodes", "client " + expiry, "clients", properties, "nodes", reason);
    }

    /** Renews the certificate, and expects a warning with the reason, or none if the reason is null. */
    private void renew(
            String issuer, String first, String nextIssuer, String properties, String nextTrusted, String reason)
            throws Exception {
        Map<String, Issued> cas = Map.of("nodes", Issued.authority("nodes"), "clients", Issued.authority("clients"));
        Path trust =
                Files.writeString(folder.resolve("trust.pem"), cas.get("nodes").pem());
        cas.get(issuer).issue("shop", first).write(folder);
        DynamoConfig config = Clusters.clientConfig("127.0.0.1:1")
                .with("client.tls.cert", folder.resolve("cert.pem"))
                .with("client.tls.key", folder.resolve("key.pem"))
                .with("client.tls.trust", trust);
        // The timer has no thread: the test runs its task.
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> null);
        Channels channels = new Channels(ClientSettings.read(config), timer);
        try (CapturedLog log = new CapturedLog(Channels.class.getName())) {
            cas.get(nextIssuer).issue("shop", properties).write(folder);
            Files.writeString(trust, cas.get(nextTrusted).pem());

            timer.getQueue().element().run();

            assertThat(log.warnings())
                    .hasSize(reason == null ? 0 : 1)
                    .allSatisfy(line -> assertThat(line).contains("client.tls.cert = ", reason));
        } finally {
            channels.close();
        }
    }
}
