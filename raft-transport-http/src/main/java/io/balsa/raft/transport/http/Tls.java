package io.balsa.raft.transport.http;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.tls.CertificateText;
import io.balsa.raft.transport.http.tls.CredentialSource;
import io.balsa.raft.transport.http.tls.KeyStoreCredentials;
import io.balsa.raft.transport.http.tls.PemCredentials;
import io.balsa.raft.transport.http.tls.SharedSecret;
import io.balsa.raft.transport.http.tls.TlsLayer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Authentication and encryption between nodes, always by mutual TLS 1.3. Immutable; transports may share an instance.
 *
 * <pre>{@code
 * HttpTransport.builder()
 *         .listen("10.0.0.1:7001")
 *         .tls(Tls.pem(Path.of("n1.pem"), Path.of("n1.key"), Path.of("authorities.pem")))
 * }</pre>
 *
 * <p><b>Certificates.</b> Each node has its own certificate, which is valid for client and server authentication, with
 * these subject alternative names:
 *
 * <ul>
 *   <li>a URI such as {@code raft://orders/1} for node 1 of cluster {@code orders}; see {@link #withRule} for other
 *       schemes;
 *   <li>the DNS names and IP addresses at which peers reach the node.
 * </ul>
 *
 * <p>A peer is rejected if its certificate is missing, expired, signed by an untrusted CA, or issued for another node
 * or cluster. Both sides log the reason.
 *
 * <p><b>Renewal.</b> The transport checks the files every ten seconds. If they have changed and are valid, it loads
 * them and reconnects without losing queued frames. If they are invalid, it keeps the old credentials and logs the
 * reason.
 */
public final class Tls {

    private static final int URI_NAME_TYPE = 6; // in X509Certificate.getSubjectAlternativeNames

    private final Optional<CredentialSource> source;
    private final Optional<SSLContext> context;
    private final CertificateRule rule;

    private Tls(Optional<CredentialSource> source, Optional<SSLContext> context, CertificateRule rule) {
        this.source = source;
        this.context = context;
        this.rule = rule;
    }

    /**
     * Uses PEM or DER files, which are read when the transport is bound. A PEM file is UTF-8, and may have comments.
     * A file of more than 16 MiB is refused. So is one with an incomplete block, because a renewal may have written
     * only half of it. The trusted CAs are logged at INFO level.
     *
     * @param certificates this node's certificate and any intermediate CA certificates, in any order
     * @param privateKey this node's unencrypted key: EC, RSA or EdDSA; PKCS #8, PKCS #1 or SEC 1
     * @param authorities the trusted CA certificates; list several to rotate a CA without downtime
     */
    public static Tls pem(Path certificates, Path privateKey, Path authorities) {
        return of(new PemCredentials(certificates, privateKey, authorities));
    }

    /**
     * Uses a PKCS #12 file from keytool or openssl that holds one private key and its certificate chain. The trusted
     * CAs are the file's trusted certificates, plus the last certificate of the chain if it is a CA. Add a second CA with
     * {@code keytool -importcert}, because Java ignores one that {@code openssl pkcs12 -certfile} adds.
     */
    public static Tls pkcs12(Path keyStore, String password) {
        return of(new KeyStoreCredentials(keyStore, password));
    }

    /**
     * Uses a shared secret instead of certificates: any peer that knows it is trusted. Connections are protected as
     * with certificates, but one node can impersonate another. The secret is the file's first line and has at least 32
     * characters. Generate it randomly, because anyone who can connect can try to guess it:
     *
     * <pre>{@code openssl rand -hex 32 > raft.secret}</pre>
     *
     * <p>Secrets on later lines are also accepted. To rotate without downtime, finish each step on all nodes: add the
     * new secret as the second line, move it to the first line, then remove the old secret. Blank lines and comments
     * are skipped, and a block between {@code BEGIN} and {@code END} lines counts as one secret. Zero bytes do not count
     * towards a secret's length. A file of more than 16 MiB is refused, and so is one that holds only a comment. But if
     * the only line begins with {@code #} and has no spaces, it may be random, so it is used with a warning.
     */
    public static Tls sharedSecret(Path file) {
        return new Tls(Optional.of(new SharedSecret(file)), Optional.empty(), (_, _, _) -> true);
    }

    /**
     * Uses the application's context for client and server connections. It must trust only the cluster's CAs. The
     * application is responsible for renewal and for logging why a certificate was rejected.
     */
    public static Tls context(SSLContext context) {
        return new Tls(Optional.empty(), Optional.of(Objects.requireNonNull(context, "context")), Tls::namesNode);
    }

    private static Tls of(CredentialSource source) {
        return new Tls(Optional.of(source), Optional.empty(), Tls::namesNode);
    }

    /** A copy that uses another rule to match certificates to nodes. */
    public Tls withRule(CertificateRule other) {
        return new Tls(source, context, Objects.requireNonNull(other, "other"));
    }

    /**
     * A context with these certificates, for the HTTP server that serves application clients, or for those clients. It
     * supports {@code SSLEngine} but not {@code SSLSocket}, ignores the certificate rule, and uses renewed files for
     * new handshakes within ten seconds.
     *
     * @throws IOException if the files cannot be used
     * @throws IllegalStateException for a shared secret, which would let a client impersonate any node
     */
    public SSLContext newContext() throws IOException {
        if (context.isPresent()) {
            return context.get();
        }
        if (source.orElseThrow() instanceof SharedSecret) {
            throw new IllegalStateException("the shared secret is for peers only; use certificates for clients");
        }
        return TlsLayer.renewingContext(source.orElseThrow());
    }

    /**
     * Why a context of {@link #newContext} has failed twice in a row to reload its files; empty for any other context. Reloads them
     * if that is due. An endpoint of {@code raft-remote} reports this in health; any other server can pass it to
     * {@link io.balsa.raft.ClientAddresses#reportFailingTasks}.
     */
    public static Optional<String> renewalFailure(SSLContext context) {
        return TlsLayer.renewalFailure(context);
    }

    /** Reads the credentials for one transport. */
    TlsLayer load() throws IOException {
        return new TlsLayer(source, context, rule);
    }

    /** The default rule: the certificate names the URI {@code raft://CLUSTER/ID}. */
    private static boolean namesNode(X509Certificate certificate, String cluster, NodeId node) {
        return CertificateText.namesOf(certificate, URI_NAME_TYPE).contains("raft://" + cluster + "/" + node.value());
    }
}
