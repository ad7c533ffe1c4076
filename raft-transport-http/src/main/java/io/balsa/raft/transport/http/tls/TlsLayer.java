package io.balsa.raft.transport.http.tls;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.CertificateRule;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.nio.file.Files;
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
import java.util.function.BiConsumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS while it is used by a transport: the certificates of the moment. Safe for any number of threads. */
public final class TlsLayer {

    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final int MAX_DIALLED = 4096;

    private final Optional<CredentialSource> source;
    private final Optional<SSLContext> applicationContext;
    private final CertificateRule rule;
    private final SSLContext serverContext;
    private volatile @Nullable Credentials credentials; // null if the application has given its own context
    private final Map<String, NodeId> dialled = Collections.synchronizedMap(new LinkedHashMap<>());
    private volatile @Nullable NodeIdentity self; // null before the transport is started
    private volatile BiConsumer<String, String> refusals = (client, reason) -> {};
    private byte[] loadedDigest = {};

    /**
     * Reads the certificates.
     *
     * @throws IOException in a sentence for an operator
     */
    public TlsLayer(Optional<CredentialSource> source, Optional<SSLContext> applicationContext, CertificateRule rule) throws IOException {
        this.source = source;
        this.applicationContext = applicationContext;
        this.rule = rule;
        refresh();
        serverContext = newContext();
    }

    /**
     * Now we know who we are.
     *
     * @param listener is told who has been turned away before he could say hello, and why
     */
    public void startAs(NodeIdentity identity, BiConsumer<String, String> listener) {
        self = identity;
        refusals = listener;
    }

    /** We are about to connect to this address, where only this server may answer. */
    public void expect(Address address, NodeId peer) {
        String key = keyOf(address.host(), address.port());
        synchronized (dialled) {
            dialled.remove(key);
            dialled.put(key, peer);
            if (dialled.size() > MAX_DIALLED) { // peers choose the addresses that they advertise
                dialled.remove(dialled.keySet().iterator().next());
            }
        }
    }

    private static String keyOf(@Nullable String host, int port) {
        return String.valueOf(host).replaceAll("[\\[\\]]", "") + " " + port;
    }

    /**
     * Looks whether the files have changed, and uses them if so.
     *
     * @return whether they have
     * @throws IOException in a sentence for an operator, if they cannot be used; the old ones stay
     */
    synchronized boolean refresh() throws IOException {
        if (source.isEmpty()) {
            return false;
        }
        byte[] now = digest(source.get());
        if (now.length > 0 && MessageDigest.isEqual(now, loadedDigest)) {
            return false;
        }
        Credentials loaded = source.get().load();
        Optional<String> certificateProblem = problemOf(loaded);
        if (certificateProblem.isPresent() && credentials != null) {
            throw new IOException(certificateProblem.get());
        }
        credentials = loaded;
        loadedDigest = now;
        return true;
    }

    /** Why nobody will accept our certificate; empty if there is no reason that we know of. */
    Optional<String> certificateProblem() {
        return Optional.ofNullable(credentials).flatMap(this::problemOf);
    }

    private Optional<String> problemOf(Credentials candidate) {
        X509Certificate own = candidate.chain().get(0);
        // A chain may carry an expired certificate that validation does not need, such as an old cross-signature.
        Optional<String> invalid = CertificateText.outsideValidity(List.of(own))
                .or(() -> CertificateText.outsideValidity(candidate.chain()).filter(reason -> !isTrusted(candidate)));
        if (invalid.isPresent()) {
            return invalid;
        }
        NodeIdentity identity = self;
        return identity == null ? Optional.empty() : refusalReason(own, identity.cluster(), identity.node());
    }

    private static boolean isTrusted(Credentials own) {
        try {
            own.authorities()
                    .verifyClient(
                            own.chain().toArray(X509Certificate[]::new),
                            own.key().getAlgorithm());
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Our certificate and its issuers; none if the application has given its own context. */
    List<X509Certificate> ownPath() {
        return Optional.ofNullable(credentials).map(Credentials::path).orElse(List.of());
    }

    /** Empty if a file cannot be read: whoever reads it then says more about that. */
    private static byte[] digest(CredentialSource source) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path file : source.files()) {
                digest.update(Files.readAllBytes(file));
            }
            return digest.digest();
        } catch (GeneralSecurityException | IOException e) {
            return new byte[0];
        }
    }

    /** Our certificate; empty if the application has given its own context. */
    Optional<X509Certificate> own() {
        return Optional.ofNullable(credentials).map(current -> current.chain().get(0));
    }

    /** For a client: a fresh one each time, for a context remembers sessions that were made with older certificates. */
    public SSLContext newContext() {
        if (applicationContext.isPresent()) {
            return applicationContext.get();
        }
        return contextOf(
                new RenewingKeyManager(this::current),
                new RenewingTrustManager(
                        this::current, this::serverRefusalReason, (client, reason) -> refusals.accept(client, reason)));
    }

    /** A context for client endpoints and their clients, which reloads its files and applies no certificate rule. */
    public static SSLContext renewingContext(CredentialSource source) throws IOException {
        RenewingCredentials credentials = new RenewingCredentials(source, Duration.ofSeconds(10));
        return contextOf(
                new RenewingKeyManager(credentials),
                new RenewingTrustManager(credentials, (certificate, engine) -> Optional.empty(), (peer, reason) -> {}));
    }

    private static SSLContext contextOf(KeyManager key, TrustManager authorities) {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
            context.init(new KeyManager[] {key}, new TrustManager[] {authorities}, null);
            // A session that is taken up again shows the certificates of its beginning.
            context.getClientSessionContext().setSessionTimeout(1);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS 1.3", e);
        }
    }

    private Credentials current() {
        return Objects.requireNonNull(credentials, "credentials");
    }

    /** For a client. */
    public static SSLParameters clientParameters() {
        return new SSLParameters(null, PROTOCOLS);
    }

    /** For a server, which asks for a certificate and lets {@link #refusalReason} decide. */
    public HttpsConfigurator configurator() {
        return new HttpsConfigurator(serverContext) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setProtocols(PROTOCOLS);
                // Not 'need': whoever has none could not be told, and would not be noticed here.
                wanted.setWantClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        };
    }

    /**
     * Why a server that has dialled us may not speak as this node; empty if it may. Asks the authorities once more, for they
     * may be others now, and the certificate may have expired.
     */
    public Optional<String> clientRefusalReason(SSLSession session, String cluster, NodeId node) {
        X509Certificate[] chain = chainOf(session);
        Credentials now = credentials;
        if (chain.length > 0 && now != null) {
            try {
                now.authorities().verifyClient(chain, chain[0].getPublicKey().getAlgorithm());
            } catch (CertificateException e) {
                return Optional.of(CertificateText.describeRejection(List.of(chain), e));
            }
        }
        return refusalReason(session, cluster, node);
    }

    /** Why a server whose certificate is good may not speak as this node; empty if it may. */
    public Optional<String> refusalReason(SSLSession session, String cluster, NodeId node) {
        X509Certificate[] chain = chainOf(session);
        return chain.length == 0 ? Optional.of("no certificate was presented") : refusalReason(chain[0], cluster, node);
    }

    /** For each connection that we make, the one that a stream begins on among them. */
    private Optional<String> serverRefusalReason(X509Certificate certificate, SSLEngine engine) {
        NodeIdentity identity = self;
        NodeId expected = dialled.get(keyOf(engine.getPeerHost(), engine.getPeerPort()));
        return identity == null || expected == null ? Optional.empty() : refusalReason(certificate, identity.cluster(), expected);
    }

    private Optional<String> refusalReason(X509Certificate certificate, String cluster, NodeId node) {
        return rule.allows(certificate, cluster, node)
                ? Optional.empty()
                : Optional.of("its certificate (" + CertificateText.subjectOf(certificate) + ") is not for " + node
                        + " of cluster '" + cluster + "'");
    }

    private static X509Certificate[] chainOf(SSLSession session) {
        try {
            Certificate[] presented = session.getPeerCertificates();
            return Arrays.copyOf(presented, presented.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }
}
