package io.balsa.raft.transport.http.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;

/** Decides whose certificates are accepted. Safe for any number of threads. */
interface CertificateVerifier {

    /**
     * Checks the certificate of a server that we have dialled.
     *
     * @param chain its own, then those between it and its authority
     * @param type how the connection is protected, as TLS calls it
     * @param engine knows which host was dialled
     */
    void verifyServer(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException;

    /** Checks the certificate of a server that has dialled us, when it connects and whenever we want to know again. */
    void verifyClient(X509Certificate[] chain, String type) throws CertificateException;
}
