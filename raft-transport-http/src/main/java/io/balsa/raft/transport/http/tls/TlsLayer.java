package io.balsa.raft.transport.http.tls;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.CertificateRule;
import io.balsa.raft.transport.http.credential.CredentialFile;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS state of one transport: its current credentials, and the checks of its peers. Thread-safe. */
public final class TlsLayer {

    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final int MAX_EXPECTED_PEERS = 4096;
    /** An {@link SSLContext} does not reveal its key manager. */
    private static final Map<SSLContext, RenewingCredentials> RENEWING =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Optional<CredentialSource> source;
    private final Optional<SSLContext> applicationContext;
    private final CertificateRule rule;
    private final SSLContext serverContext;
    private volatile @Nullable Credentials credentials; // null if the application supplied its own context
    private final Map<String, NodeId> expectedPeers = Collections.synchronizedMap(new LinkedHashMap<>());
    private volatile @Nullable NodeIdentity self; // null before the transport is started
    private volatile BiConsumer<String, String> refusals = (_, _) -> {};
    private byte[] loadedDigest = {};

    /** Loads the credentials. An exception has a message for operators. */
    public TlsLayer(Optional<CredentialSource> source, Optional<SSLContext> applicationContext, CertificateRule rule)
            throws IOException {
        this.source = source;
        this.applicationContext = applicationContext;
        this.rule = rule;
        refresh();
        serverContext = newContext();
    }

    /** Sets this node's identity, and a listener for clients that are rejected during the TLS handshake. */
    public void startAs(NodeIdentity identity, BiConsumer<String, String> listener) {
        self = identity;
        refusals = listener;
    }

    /** Records which node must respond at an address that is about to be dialled. */
    public void expect(Address address, NodeId peer) {
        String key = keyOf(address.host(), address.port());
        synchronized (expectedPeers) {
            expectedPeers.remove(key);
            expectedPeers.put(key, peer);
            if (expectedPeers.size() > MAX_EXPECTED_PEERS) { // peers choose the addresses that they advertise
                expectedPeers.remove(expectedPeers.keySet().iterator().next());
            }
        }
    }

    private static String keyOf(@Nullable String host, int port) {
        return String.valueOf(host).replaceAll("[\\[\\]]", "") + " " + port;
    }

    /**
     * Loads the files if they have changed, and returns whether they had.
     *
     * @throws IOException with a message for operators, if they are unusable; the old credentials are kept
     */
    synchronized boolean refresh() throws IOException {
        if (source.isEmpty()) {
            return false;
        }
        byte[] digest = digest(source.get());
        if (digest.length > 0 && MessageDigest.isEqual(digest, loadedDigest)) {
            return false;
        }
        Credentials loaded = source.get().loadOrExplain();
        Optional<String> certificateProblem = problemOf(loaded);
        if (certificateProblem.isPresent() && credentials != null) {
            throw new IOException(certificateProblem.get());
        }
        credentials = loaded;
        loadedDigest = digest;
        loaded.authorities().log(source.get().files());
        return true;
    }

    /** Why peers will reject this node's certificate; empty if no reason is known. */
    Optional<String> certificateProblem() {
        return Optional.ofNullable(credentials).flatMap(this::problemOf);
    }

    private Optional<String> problemOf(Credentials candidate) {
        X509Certificate own = candidate.chain().getFirst();
        // A chain may carry an expired certificate that validation does not need, such as an old cross-signature.
        Optional<String> invalid = CertificateText.outsideValidity(List.of(own))
                .or(() -> CertificateText.outsideValidity(candidate.chain()).filter(_ -> !isTrusted(candidate)));
        if (invalid.isPresent()) {
            return invalid;
        }
        NodeIdentity identity = self;
        return identity == null ? Optional.empty() : refusalReason(own, identity.cluster(), identity.node());
    }

    private static boolean isTrusted(Credentials own) {
        try {
            own.verifier()
                    .verifyClient(
                            own.chain().toArray(X509Certificate[]::new),
                            own.key().getAlgorithm());
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    /** This node's certificate and its issuers; empty if the application supplied its own context. */
    List<X509Certificate> ownCertificateAndIssuers() {
        return Optional.ofNullable(credentials).map(Credentials::path).orElse(List.of());
    }

    /** Returns an empty array if a file is unreadable; loading it then reports the error. */
    private static byte[] digest(CredentialSource source) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path file : source.files()) {
                digest.update(CredentialFile.readAllBytes(file));
            }
            return digest.digest();
        } catch (GeneralSecurityException | IOException _) {
            return new byte[0];
        }
    }

    /** This node's certificate; empty if the application supplied its own context. */
    Optional<X509Certificate> ownCertificate() {
        return Optional.ofNullable(credentials).map(current -> current.chain().getFirst());
    }

    /** Creates a client's context. Each HTTP client needs a new one, because a context caches sessions with old certificates. */
    public SSLContext newClientContext() {
        return new MultiRecordContext(newContext());
    }

    private SSLContext newContext() {
        if (applicationContext.isPresent()) {
            return applicationContext.get();
        }
        return contextOf(
                new RenewingKeys(this::current),
                new RenewingTrust(
                        this::current, this::serverRefusalReason, (client, reason) -> refusals.accept(client, reason)));
    }

    /**
     * A context for application clients and the server that serves them. It reloads its files and applies no
     * certificate rule.
     */
    public static SSLContext renewingContext(CredentialSource source) throws IOException {
        RenewingCredentials credentials = new RenewingCredentials(source, Duration.ofSeconds(10));
        SSLContext context = contextOf(
                new RenewingKeys(credentials),
                new RenewingTrust(credentials, (_, _) -> Optional.empty(), (_, _) -> {}));
        RENEWING.put(context, credentials);
        return context;
    }

    /** Why a context of {@link #renewingContext} keeps failing to reload its files; empty for any other context. */
    public static Optional<String> renewalFailure(SSLContext context) {
        return Optional.ofNullable(RENEWING.get(context)).flatMap(RenewingCredentials::checkRenewal);
    }

    private static SSLContext contextOf(KeyManager key, TrustManager authorities) {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
            context.init(new KeyManager[] {key}, new TrustManager[] {authorities}, null);
            // A resumed session would keep its original certificates.
            context.getClientSessionContext().setSessionTimeout(1);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS 1.3", e);
        }
    }

    private Credentials current() {
        return Objects.requireNonNull(credentials, "credentials");
    }

    public static SSLParameters clientParameters() {
        return new SSLParameters(null, PROTOCOLS);
    }

    /** Configures a server to request a client certificate, which {@link #clientRefusalReason} later checks. */
    public HttpsConfigurator configurator() {
        return new HttpsConfigurator(serverContext) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setProtocols(PROTOCOLS);
                // With setNeedClientAuth, a client without a certificate would fail in the TLS handshake, and neither
                // side could log the reason.
                wanted.setWantClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        };
    }

    /**
     * Why a client may not act as {@code node}; empty if it may. Verifies its chain again, because the trusted CAs may
     * have changed or the certificate expired since the handshake.
     */
    public Optional<String> clientRefusalReason(SSLSession session, String cluster, NodeId node) {
        X509Certificate[] chain = chainOf(session);
        Credentials current = credentials;
        if (chain.length > 0 && current != null) {
            try {
                current.verifier().verifyClient(chain, chain[0].getPublicKey().getAlgorithm());
            } catch (CertificateException e) {
                return Optional.of(CertificateText.describeRejection(List.of(chain), e));
            }
        }
        return refusalReason(session, cluster, node);
    }

    /** Why a peer with a trusted certificate may not act as {@code node}; empty if it may. */
    public Optional<String> refusalReason(SSLSession session, String cluster, NodeId node) {
        X509Certificate[] chain = chainOf(session);
        return chain.length == 0 ? Optional.of("no certificate was presented") : refusalReason(chain[0], cluster, node);
    }

    /** Checks every outbound TLS handshake, because a stream might not reuse the connection of its hello. */
    private Optional<String> serverRefusalReason(X509Certificate certificate, SSLEngine engine) {
        NodeIdentity identity = self;
        NodeId expected = expectedPeers.get(keyOf(engine.getPeerHost(), engine.getPeerPort()));
        return identity == null || expected == null
                ? Optional.empty()
                : refusalReason(certificate, identity.cluster(), expected);
    }

    private Optional<String> refusalReason(X509Certificate certificate, String cluster, NodeId node) {
        return rule.allows(certificate, cluster, node)
                ? Optional.empty()
                : Optional.of("its certificate (" + CertificateText.subjectOf(certificate) + ") is not for node "
                        + node.value() + " of cluster '" + cluster + "'");
    }

    private static X509Certificate[] chainOf(SSLSession session) {
        try {
            Certificate[] presented = session.getPeerCertificates();
            return Arrays.copyOf(presented, presented.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException _) {
            return new X509Certificate[0];
        }
    }
}
