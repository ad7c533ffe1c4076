package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.tls.CertificateTemplate.der;

import io.balsa.raft.transport.http.tls.CertificateTemplate;
import io.balsa.raft.transport.http.tls.TlsLayer;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A CA that signs any certificate a test needs. */
public final class TestAuthority {

    /** An issued certificate, its keys, and their PEM files. */
    public record Issued(X509Certificate certificate, KeyPair keys, Path certificateFile, Path keyFile) {}

    private static final byte[] SUBJECT_ALTERNATIVE_NAME = {0x55, 0x1d, 0x11};
    private static final byte[] BASIC_CONSTRAINTS = {0x55, 0x1d, 0x13};
    private static final AtomicInteger SERIAL = new AtomicInteger();

    private final String name;
    private final Path directory;
    private final KeyPair keys = newKeys();
    private final X509Certificate certificate;

    public TestAuthority(String name, Path directory) throws GeneralSecurityException, IOException {
        this(name, directory, Optional.empty(), Duration.ofDays(100));
    }

    /** An intermediate authority, or a root if there is no issuer. */
    public TestAuthority(String name, Path directory, Optional<TestAuthority> issuer, Duration validity)
            throws GeneralSecurityException, IOException {
        this.name = name;
        this.directory = directory;
        byte[] isAuthority = der(0x30, der(0x01, new byte[] {-1}));
        certificate = template(name, keys, Instant.now().plus(validity))
                .signedBy(
                        issuer.orElse(this).name,
                        issuer.orElse(this).keys.getPrivate(),
                        extensions(BASIC_CONSTRAINTS, isAuthority));
        writePem(file(), "CERTIFICATE", certificate.getEncoded());
    }

    /** The PEM file of the CA's own certificate. */
    public Path file() {
        return directory.resolve(name + ".pem");
    }

    boolean hasSigned(@Nullable X509Certificate other) {
        if (other == null) {
            return false;
        }
        try {
            other.verify(keys.getPublic());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Issues a certificate for a node of the cluster {@code test} on localhost. */
    public Issued issue(long node) throws GeneralSecurityException, IOException {
        return issue("raft://test/" + node, Duration.ofDays(90));
    }

    public Issued issue(String uri, Duration validity) throws GeneralSecurityException, IOException {
        return issue(uri, validity, newKeys());
    }

    public Issued issue(String uri, Duration validity, KeyPair subjectKeys)
            throws GeneralSecurityException, IOException {
        byte[] names = der(
                0x30,
                der(0x86, uri.getBytes(StandardCharsets.US_ASCII)),
                der(0x87, new byte[] {127, 0, 0, 1}),
                der(0x82, "localhost".getBytes(StandardCharsets.US_ASCII)));
        X509Certificate signed = template(
                        uri.replace("raft://", ""), subjectKeys, Instant.now().plus(validity))
                .signedBy(name, keys.getPrivate(), extensions(SUBJECT_ALTERNATIVE_NAME, names));
        Path certificateFile = Files.createTempFile(directory, "certificate", ".pem");
        Path keyFile = Files.createTempFile(directory, "key", ".pem");
        writePem(certificateFile, "CERTIFICATE", signed.getEncoded());
        writePem(keyFile, "PRIVATE KEY", subjectKeys.getPrivate().getEncoded());
        return new Issued(signed, subjectKeys, certificateFile, keyFile);
    }

    /** Settings that present this certificate and trust this CA. */
    public Tls tls(Issued issued) {
        return Tls.pem(issued.certificateFile(), issued.keyFile(), file());
    }

    /** Writes the certificate, its key and this CA to a PKCS #12 file, as keytool would. */
    public Path keyStore(Issued issued, String password) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        Key key = issued.keys().getPrivate();
        store.setKeyEntry("node", key, password.toCharArray(), new Certificate[] {issued.certificate()});
        store.setCertificateEntry("authority", certificate);
        Path file = Files.createTempFile(directory, "store", ".p12");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }

    /** A context as an application would build it, which trusts this CA and presents the certificate, if any. */
    public SSLContext context(Optional<Issued> issued) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", certificate);
        if (issued.isPresent()) {
            Certificate[] chain = {issued.get().certificate()};
            store.setKeyEntry("node", issued.get().keys().getPrivate(), new char[0], chain);
        }
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("PKIX");
        keyManagers.init(store, new char[0]);
        TrustManagerFactory trustManagers = TrustManagerFactory.getInstance("PKIX");
        trustManagers.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
        return context;
    }

    public static TlsLayer load(Tls tls) throws IOException {
        return tls.load();
    }

    public static void writePem(Path file, String label, byte[] bytes) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        Files.writeString(file, "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n");
    }

    private static CertificateTemplate template(String subject, KeyPair keys, Instant notAfter) {
        return new CertificateTemplate(
                BigInteger.valueOf(SERIAL.incrementAndGet()),
                subject,
                notAfter.minus(Duration.ofDays(1000)),
                notAfter,
                keys.getPublic());
    }

    private static byte[] extensions(byte[] identifier, byte[] value) {
        return der(0xa3, der(0x30, der(0x30, der(0x06, identifier), der(0x04, value))));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }
}
