package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.tls.CertificateTemplate.der;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;

/** A self-signed certificate for 127.0.0.1 and {@code spiffe://test/NAME}. In this package to reach the DER writer. */
public record TestCertificate(Path certificate, Path key) {

    public static TestCertificate create(Path directory, String name) throws GeneralSecurityException, IOException {
        return create(directory, name, Instant.now().plusSeconds(3600));
    }

    public static TestCertificate create(Path directory, String name, Instant expiry)
            throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        byte[] names =
                der(0x30, der(0x86, ("spiffe://test/" + name).getBytes(UTF_8)), der(0x87, new byte[] {127, 0, 0, 1}));
        byte[] extensions = der(0xa3, der(0x30, der(0x30, der(0x06, new byte[] {0x55, 0x1d, 0x11}), der(0x04, names))));
        Instant now = Instant.now();
        X509Certificate signed = new CertificateTemplate(
                        BigInteger.ONE, name, now.minusSeconds(3600), expiry, keys.getPublic())
                .signedBy(name, keys.getPrivate(), extensions);
        return new TestCertificate(
                pem(directory.resolve(name + ".pem"), "CERTIFICATE", signed.getEncoded()),
                pem(
                        directory.resolve(name + ".key"),
                        "PRIVATE KEY",
                        keys.getPrivate().getEncoded()));
    }

    private static Path pem(Path file, String label, byte[] bytes) throws IOException {
        return Files.writeString(
                file,
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END "
                        + label + "-----\n");
    }

    public Tls trusting(Path authorities) {
        return Tls.pem(certificate, key, authorities);
    }
}
