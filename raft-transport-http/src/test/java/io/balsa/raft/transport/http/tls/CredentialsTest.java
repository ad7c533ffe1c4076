package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static io.balsa.raft.transport.http.TestAuthority.load;
import static io.balsa.raft.transport.http.tls.CertificateTemplate.der;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.TestAuthority;
import io.balsa.raft.transport.http.Tls;
import io.balsa.raft.transport.http.credential.PemFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("CredentialsTest: Certificate files")
class CredentialsTest {

    @TempDir
    private Path directory;

    private TestAuthority authority;
    private TestAuthority.Issued issued;

    @BeforeEach
    void issue() throws GeneralSecurityException, IOException {
        authority = new TestAuthority("authority", directory);
        issued = authority.issue(1);
    }

    @Test
    @DisplayName("may contain other text and other PEM blocks")
    void mayContainOtherText() throws IOException {
        Path all = directory.resolve("all.pem");
        Files.writeString(
                all,
                "subject=CN = test\n" + Files.readString(issued.certificateFile()) + "\n"
                        + Files.readString(issued.keyFile()));

        assertThatCode(() -> load(Tls.pem(all, all, authority.file()))).doesNotThrowAnyException();
    }

    @Test
    @DisplayName("are named in the error if they are missing")
    void mustExist() {
        assertRefused(directory.resolve("none"), issued.keyFile(), "none");
    }

    @Test
    @DisplayName("are refused without a certificate or without a key")
    void needACertificateAndAKey() {
        assertRefused(issued.keyFile(), issued.keyFile(), "no certificate found");
        assertRefused(issued.certificateFile(), issued.certificateFile(), "no private key found");
    }

    @Test
    @DisplayName("are refused if the key's format is unsupported, with the command that converts it")
    void needASupportedKeyFormat() throws IOException {
        Path key = directory.resolve("ec.key");
        TestAuthority.writePem(key, "EC PRIVATE KEY", new byte[] {1, 2, 3});

        assertRefused(issued.certificateFile(), key, "convert it with 'openssl pkcs8 -topk8 -nocrypt'");
    }

    @Test
    @DisplayName("are refused if they are corrupt")
    void mustNotBeCorrupt() throws IOException {
        Path corrupt = directory.resolve("damaged");
        TestAuthority.writePem(corrupt, "PRIVATE KEY", new byte[] {1, 2, 3});
        assertRefused(issued.certificateFile(), corrupt, "not an EC, RSA or EdDSA key");

        TestAuthority.writePem(corrupt, "CERTIFICATE", new byte[] {1, 2, 3});
        assertRefused(corrupt, issued.keyFile(), "malformed certificate");
    }

    @Test
    @DisplayName("are refused if the key does not match the certificate")
    @Tag("long")
    void needAMatchingKey() throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair rsa = generator.generateKeyPair();
        Path key = directory.resolve("rsa.key");
        TestAuthority.writePem(key, "PRIVATE KEY", rsa.getPrivate().getEncoded());

        String reason = "the private key does not match the certificate of CN=test/1";
        assertRefused(issued.certificateFile(), key, reason);
        assertRefused(issued.certificateFile(), authority.issue(2).keyFile(), reason);
    }

    @Test
    @DisplayName("in PKCS #12 format must exist and need their password")
    @Tag("long")
    void readsKeyStores() throws GeneralSecurityException, IOException {
        Path store = authority.keyStore(issued, "right");

        assertThatThrownBy(() -> load(Tls.pkcs12(store, "wrong")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("password");
        assertThatThrownBy(() -> load(Tls.pkcs12(directory.resolve("none"), "right")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none");
        assertThatCode(() -> load(Tls.pkcs12(store, "right"))).doesNotThrowAnyException();
    }

    @Test
    @DisplayName("may have a byte order mark, CRLF and indentation")
    void mayComeFromWindows() throws IOException {
        for (Path file : List.of(issued.certificateFile(), issued.keyFile(), authority.file())) {
            Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n  "));
        }

        assertThat(load(authority.tls(issued)).ownCertificate()).contains(issued.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    @DisplayName("are refused in a wide encoding, also if only an appended block has it")
    void mustNotBeWide(Charset charset) throws IOException {
        String pem = Files.readString(authority.file());
        Path whole = Files.writeString(directory.resolve("whole"), pem, charset);
        Path appended = Files.writeString(issued.certificateFile(), pem, charset, StandardOpenOption.APPEND);

        for (Path file : List.of(whole, appended)) {
            assertRefused(file, issued.keyFile(), file + ": the file is not UTF-8 text; save it as UTF-8");
        }
    }

    @Test
    @DisplayName("may be in DER")
    void mayBeBinary() throws GeneralSecurityException, IOException {
        Files.write(issued.certificateFile(), issued.certificate().getEncoded());
        Files.write(issued.keyFile(), issued.keys().getPrivate().getEncoded());

        assertThat(load(authority.tls(issued)).ownCertificate()).contains(issued.certificate());
    }

    @Test
    @DisplayName("may hold a PKCS #1 key")
    @Tag("long")
    void readsPkcs1() throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        TestAuthority.Issued rsa = authority.issue("raft://test/1", Duration.ofDays(90), generator.generateKeyPair());
        byte[] pkcs8 = rsa.keys().getPrivate().getEncoded();
        int wrapperBytes = 26;
        TestAuthority.writePem(rsa.keyFile(), "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, wrapperBytes, pkcs8.length));

        assertThat(load(authority.tls(rsa)).ownCertificate()).contains(rsa.certificate());
    }

    @Test
    @DisplayName("may hold a SEC 1 key, but not a truncated one")
    void readsSec1() throws IOException {
        byte[] scalar = HexFormat.of()
                .parseHex("%064x".formatted(((ECPrivateKey) issued.keys().getPrivate()).getS()));
        byte[] p256 = HexFormat.of().parseHex("06082a8648ce3d030107");
        byte[] key = der(0x30, der(0x02, new byte[] {1}), der(0x04, scalar), der(0xa0, p256));
        TestAuthority.writePem(issued.keyFile(), "EC PRIVATE KEY", key);

        assertThat(load(authority.tls(issued)).ownCertificate()).contains(issued.certificate());
        for (int length = 0; length < key.length; length++) {
            assertThat(PrivateKeys.decode(Arrays.copyOf(key, length))).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"Ed25519, 127.0.0.1", "EC, localhost.", "EC, HTTPS://LocalHost"})
    @DisplayName("connect nodes with any kind of key and spelling of the host")
    @Tag("long")
    void connect(String algorithm, String host) throws GeneralSecurityException, IOException {
        KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        Tls tls = authority.tls(authority.issue("raft://test/2", Duration.ofDays(90), keys));

        try (Server one = Server.start(1, settings -> settings.tls(authority.tls(issued)));
                Server two = Server.start(2, settings -> settings.tls(tls))) {
            one.setPeers(Member.of(2, host + ":" + two.transport.port()));
            two.setPeers(one.member());

            awaitDelivery(one, two, 1);
            awaitDelivery(two, one, 2);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "100, 1, replace the certificate soon: CN=mid",
        "1, 100, replace the certificate soon: CN=root",
        "100, -1, certificate (CN=mid) expired on"
    })
    @DisplayName("are checked for expiry along the whole chain, whatever the order of its certificates")
    @Tag("long")
    void watchesTheChain(int rootDays, int midDays, String warning) throws GeneralSecurityException, IOException {
        TestAuthority root = new TestAuthority("root", directory, Optional.empty(), Duration.ofDays(rootDays));
        TestAuthority mid = new TestAuthority("mid", directory, Optional.of(root), Duration.ofDays(midDays));
        TestAuthority.Issued leaf = mid.issue(1);
        Files.writeString(
                leaf.certificateFile(), Files.readString(mid.file()) + Files.readString(leaf.certificateFile()));
        CertificateMonitor monitor = new CertificateMonitor(NodeId.of(1), load(root.tls(leaf)));

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            monitor.check();
            monitor.check();

            assertThat(log.containing("certificate")).singleElement().asString().contains(warning);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X509 CERTIFICATE", "X.509 CERTIFICATE", "TRUSTED CERTIFICATE", "certificate"})
    @DisplayName("may label a certificate in any way that the JDK accepts")
    void mayHaveOtherLabels(String label) throws IOException {
        Path file = Files.writeString(
                directory.resolve("both"),
                Files.readString(issued.certificateFile())
                        + Files.readString(authority.file()).replace("CERTIFICATE", label));

        assertThat(PemFile.read(file).certificates()).hasSize(2);
    }

    @Test
    @DisplayName("may have a certificate that is commented out, which does not count")
    void mayHaveCommentedBlocks() throws IOException {
        Path file = Files.writeString(
                directory.resolve("both"),
                Files.readString(issued.certificateFile())
                        + Files.readString(authority.file()).replaceAll("(?m)^", "# "));

        assertThat(PemFile.read(file).certificates()).containsExactly(issued.certificate());
    }

    @Test
    @DisplayName("may concatenate PEM and DER in either order")
    void mayMixEncodings() throws GeneralSecurityException, IOException {
        byte[] pem = Files.readAllBytes(authority.file());
        byte[] der = issued.certificate().getEncoded();

        Path pemFirst = Files.write(Files.write(directory.resolve("a"), pem), der, StandardOpenOption.APPEND);
        Path derFirst = Files.write(Files.write(directory.resolve("b"), der), pem, StandardOpenOption.APPEND);

        assertThat(PemFile.read(pemFirst).certificates()).hasSize(2);
        assertThat(PemFile.read(derFirst).certificates()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\r\n  "})
    @DisplayName("are refused while a second certificate is half written")
    void mustBeComplete(String separator) throws IOException {
        String whole = Files.readString(authority.file()).strip();
        Path file = Files.writeString(directory.resolve("half"), whole + separator + whole.substring(0, 100));

        assertThatThrownBy(() -> PemFile.read(file)).hasMessageContaining("incomplete or malformed PEM block");
    }

    @ParameterizedTest
    @ValueSource(strings = {"MIIB", "...\n-----END CERTIFICATE-----", "paste it here\n-----END CERTIFICATE-----"})
    @DisplayName("are refused if they begin with a flawed block, even an indented one")
    void mustHaveNoIndentedFlaws(String rest) throws IOException {
        String flawed = ("-----BEGIN CERTIFICATE-----\n" + rest).indent(2);
        Path file = Files.writeString(directory.resolve("flawed"), flawed + Files.readString(issued.certificateFile()));
        byte[] bytes = Files.readAllBytes(file);

        assertThatThrownBy(() -> new PemFile(file, bytes).certificates())
                .hasMessageContainingAll(file.toString(), "malformed");
    }

    @Test
    @DisplayName("may end in a truncated block, which the JDK skips, unless they are reloaded")
    void mayEndInATruncatedBlock() throws IOException {
        Path file = Files.writeString(
                directory.resolve("truncated"),
                Files.readString(issued.certificateFile()) + "-----BEGIN CERTIFICATE-----\nMIIB");

        assertThat(new PemFile(file, Files.readAllBytes(file)).certificates()).containsExactly(issued.certificate());
        assertThatThrownBy(() -> PemFile.read(file)).hasMessageContaining("incomplete");
    }

    @Test
    @DisplayName("have their trusted CAs logged by the transport")
    @Tag("long")
    void logsTheAuthorities() throws GeneralSecurityException, IOException {
        Tls tls = Tls.pkcs12(authority.keyStore(issued, "right"), "right");

        try (CapturedLog log = new CapturedLog()) {
            load(tls);

            assertThat(log.containing("the trusted CAs are CN=authority until")).hasSize(1);
        }
    }

    @Test
    @DisplayName("have their trusted CAs logged again only if a reload changes them")
    void logsChangedAuthorities() throws GeneralSecurityException, IOException {
        TestAuthority next = new TestAuthority("next", directory);
        PemCredentials source = new PemCredentials(issued.certificateFile(), issued.keyFile(), authority.file());

        try (CapturedLog log = new CapturedLog()) {
            RenewingCredentials credentials = new RenewingCredentials(source, Duration.ZERO);
            assertThat(credentials.checkRenewal()).isEmpty();
            Files.write(authority.file(), Files.readAllBytes(next.file()), StandardOpenOption.APPEND);
            assertThat(credentials.checkRenewal()).isEmpty();

            assertThat(log.containing("the trusted CAs"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("CN=authority", "CN=next");
        }
    }

    private void assertRefused(Path certificates, Path key, String reason) {
        assertThatThrownBy(() -> load(Tls.pem(certificates, key, authority.file())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }
}
