package io.balsa.raft.transport.http.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that uses the current credentials and explains each rejection. The exception says why a server or
 * client was rejected. A rejected client is also reported to a listener, because the JDK's server does not expose
 * failed handshakes.
 */
final class RenewingTrust extends X509ExtendedTrustManager {

    private final Supplier<Credentials> credentials;
    private final BiFunction<X509Certificate, SSLEngine, Optional<String>> serverCheck;
    private final BiConsumer<String, String> refusals;

    /**
     * Creates the trust manager.
     *
     * @param serverCheck returns the reason to refuse a dialled server even though its certificate is trusted
     * @param refusals receives each rejected client and the reason
     */
    RenewingTrust(
            Supplier<Credentials> credentials,
            BiFunction<X509Certificate, SSLEngine, Optional<String>> serverCheck,
            BiConsumer<String, String> refusals) {
        this.credentials = credentials;
        this.serverCheck = serverCheck;
        this.refusals = refusals;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            credentials.get().verifier().verifyServer(chain, type, engine);
        } catch (CertificateException e) {
            throw withDescription(chain, e);
        }
        Optional<String> refusal = serverCheck.apply(chain[0], engine);
        if (refusal.isPresent()) {
            throw new CertificateException(refusal.get());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            credentials.get().verifier().verifyClient(chain, type);
        } catch (CertificateException e) {
            CertificateException refusal = withDescription(chain, e);
            refusals.accept("a server at " + engine.getPeerHost(), String.valueOf(refusal.getMessage()));
            throw refusal;
        }
    }

    /** Keeps the original cause, from which TLS chooses the alert that it sends. */
    private static CertificateException withDescription(X509Certificate[] chain, CertificateException reason) {
        return new CertificateException(CertificateText.describeRejection(List.of(chain), reason), reason.getCause());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupported();
    }

    /** The JDK's HTTP client and server always pass an engine, and without one the host name cannot be checked. */
    private static CertificateException unsupported() {
        return new CertificateException("this trust manager supports only SSLEngine connections");
    }

    /**
     * Returns no CAs. Otherwise a client with another CA's certificate might send no certificate, and this node could
     * not log the real reason for rejecting it.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
