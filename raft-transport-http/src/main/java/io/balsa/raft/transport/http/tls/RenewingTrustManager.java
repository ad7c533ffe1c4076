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
 * Asks the authorities that we trust now, and says in words why a certificate is not accepted: to whoever dials, by the
 * exception; of whoever has dialled us, to a listener, for the JDK's server keeps such things to itself.
 */
final class RenewingTrustManager extends X509ExtendedTrustManager {

    private final Supplier<Credentials> credentials;
    private final BiFunction<X509Certificate, SSLEngine, Optional<String>> serverCheck;
    private final BiConsumer<String, String> refusals;

    /**
     * With these authorities.
     *
     * @param serverCheck what speaks against whoever answers where we have dialled, though his certificate is good
     * @param refusals is told who has been turned away, and why
     */
    RenewingTrustManager(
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
            credentials.get().authorities().verifyServer(chain, type, engine);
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
            credentials.get().authorities().verifyClient(chain, type);
        } catch (CertificateException e) {
            CertificateException refusal = withDescription(chain, e);
            refusals.accept("a server at " + engine.getPeerHost(), String.valueOf(refusal.getMessage()));
            throw refusal;
        }
    }

    /** With the same cause, by which TLS chooses what to tell the other side. */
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

    /** Neither the JDK's HTTP client nor its server asks like this, and without an engine no host could be checked. */
    private static CertificateException unsupported() {
        return new CertificateException("this trust manager supports only SSLEngine connections");
    }

    /** None: a server that is asked for one of these only might send no certificate, and nobody would learn why. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
