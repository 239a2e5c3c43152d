package io.dynamo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A self-signed certificate and its private key, for tests with TLS. */
public record Certificates(Path cert, Path key) {

    private static final String PASSWORD = "secret";

    /** Creates a certificate for 127.0.0.1 that names a node or a client, with the JDK's keytool. */
    public static Certificates make(Path folder, String file, String name)
            throws IOException, GeneralSecurityException {
        Path store = folder.resolve(file + ".p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", "own", "-keyalg", "EC"));
        command.addAll(List.of("-dname", "CN=" + name + ", OU=" + file, "-ext", "SAN=dns:" + name + ",ip:127.0.0.1"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", store.toString()));
        try (ChildProcess keytool = new ChildProcess(folder, command)) {
            assertThat(keytool.exitCode()).as(keytool::output).isZero();
        }
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        String cert = pem("CERTIFICATE", keys.getCertificate("own").getEncoded());
        String key =
                pem("PRIVATE KEY", keys.getKey("own", PASSWORD.toCharArray()).getEncoded());
        return new Certificates(
                Files.writeString(folder.resolve(file + ".cert.pem"), cert),
                Files.writeString(folder.resolve(file + ".key.pem"), key));
    }

    private static String pem(String kind, byte[] der) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n";
    }

    /** Writes the certificates that are to be trusted into one file. */
    public static Path trust(Path file, Certificates... trusted) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Certificates one : trusted) {
            all.append(Files.readString(one.cert));
        }
        return Files.writeString(file, all);
    }
}
