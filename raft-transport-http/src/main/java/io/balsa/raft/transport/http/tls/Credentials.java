package io.balsa.raft.transport.http.tls;

import io.balsa.raft.transport.http.credential.Authorities;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * This node's key and certificates, and the verifier for its peers.
 *
 * @param chain the certificates to present: the one for the key, then the intermediates
 * @param path the node's certificate and its issuers, including the root CA if that is known
 */
record Credentials(
        PrivateKey key,
        List<X509Certificate> chain,
        List<X509Certificate> path,
        Authorities authorities,
        CertificateVerifier verifier) {

    /**
     * Finds the certificate for the key, and orders the chain from that certificate towards the root CA.
     *
     * @throws IOException with a message for operators, if a part is missing or the key matches no certificate
     */
    static Credentials of(PrivateKey key, List<X509Certificate> chain, Collection<X509Certificate> authorities)
            throws IOException {
        if (chain.isEmpty()) {
            throw new IOException("no certificate found");
        }
        if (authorities.isEmpty()) {
            throw new IOException("no CA certificate found");
        }
        try {
            for (X509Certificate leaf : chain) {
                if (isKeyPair(key, leaf.getPublicKey())) {
                    List<X509Certificate> ordered = Stream.concat(pathOf(leaf, chain).stream(), chain.stream())
                            .distinct()
                            .toList();
                    List<X509Certificate> known =
                            Stream.concat(chain.stream(), authorities.stream()).toList();
                    Authorities trusted = new Authorities(List.copyOf(authorities));
                    return new Credentials(
                            key, ordered, pathOf(leaf, known), trusted, new PkixVerifier(trusted.trustManager()));
                }
            }
            throw new IOException(
                    "the private key does not match the certificate of " + CertificateText.subjectOf(chain.getFirst()));
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate or its key cannot be used: " + e.getMessage(), e);
        }
    }

    /** Follows the issuers upwards. If an issuer has several certificates, takes the one that expires last. */
    private static List<X509Certificate> pathOf(X509Certificate leaf, List<X509Certificate> candidates) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(leaf);
        while (next.isPresent() && !path.contains(next.get())) {
            X509Certificate current = next.get();
            path.add(current);
            next = candidates.stream()
                    .filter(issuer -> hasIssued(issuer, current))
                    .max(Comparator.comparing(X509Certificate::getNotAfter));
        }
        return path;
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA", "Ed25519", "Ed448" -> key.getAlgorithm();
                    default -> "SHA256withRSA";
                });
        byte[] sample = {1, 2, 3};
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(publicKey);
            signature.update(sample);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException _) {
            return false; // the keys differ in algorithm or size
        }
    }

    /** The JDK's standard checks: a valid path to a trusted CA and, for a server, the host name that was dialled. */
    private record PkixVerifier(X509ExtendedTrustManager delegate) implements CertificateVerifier {

        @Override
        public void verifyServer(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
            delegate.checkServerTrusted(chain, type, engine);
        }

        @Override
        public void verifyClient(X509Certificate[] chain, String type) throws CertificateException {
            delegate.checkClientTrusted(chain, type);
        }
    }
}
