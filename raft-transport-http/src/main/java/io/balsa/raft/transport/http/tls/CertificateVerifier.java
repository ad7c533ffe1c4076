package io.balsa.raft.transport.http.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;

/**
 * Decides whether a peer's certificate chain is trusted. A chain begins with the peer's own certificate. Thread-safe.
 */
interface CertificateVerifier {

    /** Verifies a peer that this node dialled. The engine holds the host name that was dialled. */
    void verifyServer(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException;

    /** Verifies a peer that dialled this node, when it connects and periodically afterwards. */
    void verifyClient(X509Certificate[] chain, String type) throws CertificateException;
}
