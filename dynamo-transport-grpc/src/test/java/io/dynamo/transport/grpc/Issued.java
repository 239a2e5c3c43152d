package io.dynamo.transport.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;

/** A certificate with its key, encoded here because starting keytool or OpenSSL is too slow for the fast tier. */
public record Issued(String name, BigInteger serial, KeyPair keys, String pem) {

    private static final AtomicLong SERIALS = new AtomicLong();
    private static final byte[] ECDSA_SHA256 = der(0x30, hex("06082a8648ce3d040302"));

    /** Creates a root CA. */
    public static Issued authority(String name) throws Exception {
        KeyPair keys = newKeys();
        return new Issued(name, BigInteger.ZERO, keys, "").issue(name, keys, "ca");
    }

    /**
     * Signs a certificate. Its properties are separated by spaces: {@code ca}, {@code client}, {@code server},
     * {@code DNS:name}, {@code IP:address}, and {@code from:duration} or {@code until:duration}, counted from now.
     */
    public Issued issue(String subject, String properties) throws Exception {
        return issue(subject, newKeys(), properties);
    }

    private Issued issue(String subject, KeyPair own, String properties) throws Exception {
        List<byte[]> extensions = new ArrayList<>();
        List<byte[]> usages = new ArrayList<>();
        List<byte[]> names = new ArrayList<>();
        String from = "-P9D";
        String until = "P30D";
        for (String property : properties.split(" ")) {
            String[] parts = property.split(":", 2);
            switch (parts[0]) {
                case "ca" -> extensions.add(extension("13", List.of(hex("0101ff"))));
                case "server" -> usages.add(hex("06082b06010505070301"));
                case "client" -> usages.add(hex("06082b06010505070302"));
                case "DNS" -> names.add(der(0x82, parts[1].getBytes(US_ASCII)));
                case "IP" -> names.add(der(0x87, InetAddress.getByName(parts[1]).getAddress()));
                case "from" -> from = parts[1];
                case "until" -> until = parts[1];
                default -> throw new IllegalArgumentException(property);
            }
        }
        if (!usages.isEmpty()) {
            extensions.add(extension("25", usages));
        }
        if (!names.isEmpty()) {
            extensions.add(extension("11", names));
        }
        BigInteger number = BigInteger.valueOf(SERIALS.incrementAndGet());
        String signed = sign(
                "CERTIFICATE",
                hex("a003020102"), // version 3
                der(0x02, number.toByteArray()),
                ECDSA_SHA256,
                principal(name),
                der(0x30, time(from), time(until)),
                principal(subject),
                own.getPublic().getEncoded(),
                der(0xa3, der(0x30, extensions.toArray(byte[][]::new))));
        return new Issued(subject, number, own, signed);
    }

    /** Returns this CA's revocation list for one certificate. */
    String revoke(Issued revoked) throws Exception {
        byte[] entry = der(0x30, der(0x02, revoked.serial.toByteArray()), time("-P1D"));
        return sign("X509 CRL", ECDSA_SHA256, principal(name), time("-P1D"), time("P9D"), der(0x30, entry));
    }

    /** Returns this certificate followed by an intermediate one. */
    Issued with(Issued intermediate) {
        return new Issued(name, serial, keys, pem + intermediate.pem);
    }

    /** Replaces the files {@code cert.pem} and {@code key.pem}. */
    public void write(Path folder) throws Exception {
        String key = pem("PRIVATE KEY", keys.getPrivate().getEncoded());
        Path next = folder.resolve("next.pem");
        Files.move(Files.writeString(next, key), folder.resolve("key.pem"), StandardCopyOption.ATOMIC_MOVE);
        Files.move(Files.writeString(next, pem), folder.resolve("cert.pem"), StandardCopyOption.ATOMIC_MOVE);
    }

    private String sign(String kind, byte[]... fields) throws Exception {
        byte[] content = der(0x30, fields);
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        return pem(kind, der(0x30, content, ECDSA_SHA256, der(0x03, new byte[1], signature.sign())));
    }

    private static KeyPair newKeys() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    private static byte[] extension(String id, List<byte[]> values) {
        return der(0x30, hex("0603551d" + id), der(0x04, der(0x30, values.toArray(byte[][]::new))));
    }

    private static byte[] principal(String name) {
        return new X500Principal("CN=" + name).getEncoded();
    }

    private static byte[] time(String fromNow) {
        String text = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT)
                .format(Instant.now().plus(Duration.parse(fromNow)).atOffset(ZoneOffset.UTC));
        return der(0x18, text.getBytes(US_ASCII));
    }

    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        List.of(parts).forEach(content::writeBytes);
        int length = content.size();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(tag);
        if (length > 0xff) {
            all.write(0x82);
            all.write(length >> 8);
        } else if (length > 0x7f) {
            all.write(0x81);
        }
        all.write(length);
        all.writeBytes(content.toByteArray());
        return all.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static String pem(String kind, byte[] der) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n";
    }
}
