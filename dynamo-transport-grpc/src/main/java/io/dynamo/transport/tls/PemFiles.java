package io.dynamo.transport.tls;

import io.dynamo.internal.TextFiles;
import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;

/** Reads the TLS files of a node or a client. Each failure names the setting, the file and the fix. */
final class PemFiles {

    interface Parser<T> {
        T parse(String pem) throws IOException, GeneralSecurityException;
    }

    @SuppressWarnings("ArrayRecordComponent") // The JDK and gRPC take a chain as an array.
    record CertifiedKey(X509Certificate[] chain, PrivateKey key) {}

    private PemFiles() {}

    /** Reads the certificate chain and the key of a section such as {@code client.tls}. */
    static CertifiedKey readKey(String section, String cert, String key) throws GeneralSecurityException {
        X509Certificate[] chain = read(
                section + ".cert",
                cert,
                "certificates in PEM format",
                pem -> CertificateUtils.getX509Certificates(bytes(pem)));
        String allowed = "an unencrypted RSA or EC private key in PKCS #8 PEM format; convert a PKCS #1, SEC1 or"
                + " encrypted key with `openssl pkey -in \"" + key + "\" -out \"" + key
                + ".pkcs8\"`, and use the new file";
        PrivateKey privateKey = read(section + ".key", key, allowed, pem -> CertificateUtils.getPrivateKey(bytes(pem)));
        if (chain.length == 0 || !matches(privateKey, chain[0])) {
            throw new GeneralSecurityException(section + ".key = " + key + " does not match " + section + ".cert = "
                    + cert + ": use a PEM file that begins with the certificate that was issued for this key");
        }
        return new CertifiedKey(chain, privateKey);
    }

    /** Returns whether a key belongs to a certificate, by signing an empty message and verifying the signature. */
    private static boolean matches(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
        try {
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException e) {
            // The keys differ in their algorithm or their size.
            return false;
        }
    }

    static InputStream bytes(String pem) {
        return new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
    }

    static <T> T read(String setting, String file, String allowed, Parser<T> parser) throws GeneralSecurityException {
        try (Reader text = TextFiles.reader(new FileInputStream(file), setting + " = " + file)) {
            // The parsers skip a block that does not start a line, as after the byte order mark of an appended file.
            return parser.parse("\n" + text.readAllAsString().replaceAll("\uFEFF?-----BEGIN", "\n-----BEGIN"));
        } catch (TextFiles.NotUtf8Exception e) {
            throw new GeneralSecurityException(e.getMessage() + ", in PEM format", e);
        } catch (FileNotFoundException e) {
            // The message is the path, followed by the reason.
            throw new GeneralSecurityException(
                    setting + " = " + e.getMessage() + ": correct the path or the permissions", e);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new GeneralSecurityException(setting + " = " + file + " cannot be parsed; allowed: " + allowed, e);
        }
    }
}
