package io.dynamo.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * A certificate and its private key, for tests with TLS.
 */
public record Certificates(Path cert, Path key) {

    private static final String PASSWORD = "secret";

    /** Creates a self-signed certificate for 127.0.0.1 that names a node or a client. */
    public static Certificates make(Path folder, String file, String name)
            throws IOException, GeneralSecurityException {
        return keytool(folder.resolve(file + ".p12"), file, name, List.of());
    }

    /** Creates a certificate that can {@linkplain #sign sign} others. */
    public static Certificates authority(Path folder, String file) throws IOException, GeneralSecurityException {
        return keytool(folder.resolve(file + ".p12"), file, file, List.of("-ext", "bc:c"));
    }

    /**
     * Creates a certificate signed by this authority. It is valid for two days, starting {@code fromDay} days from
     * today.
     */
    public Certificates sign(String file, String name, int fromDay) throws IOException, GeneralSecurityException {
        String signer = cert.getFileName().toString().replace(".cert.pem", "");
        String start = String.format(Locale.ROOT, "%+dd", fromDay);
        List<String> options = List.of("-signer", signer, "-startdate", start, "-validity", "2");
        return keytool(cert.resolveSibling(signer + ".p12"), file, name, options);
    }

    private static Certificates keytool(Path store, String file, String name, List<String> options)
            throws IOException, GeneralSecurityException {
        Path folder = Objects.requireNonNull(store.getParent());
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", file, "-keyalg", "EC"));
        command.addAll(List.of("-dname", "CN=" + name + ", OU=" + file, "-ext", "SAN=dns:" + name + ",ip:127.0.0.1"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", store.toString()));
        command.addAll(options);
        try (ChildProcess keytool = new ChildProcess(folder, command)) {
            assertThat(keytool.exitCode()).as(keytool::output).isZero();
        }
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        String cert = pem("CERTIFICATE", keys.getCertificate(file).getEncoded());
        String key =
                pem("PRIVATE KEY", keys.getKey(file, PASSWORD.toCharArray()).getEncoded());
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
