package io.balsa.raft.transport.http.tls;

import io.balsa.raft.transport.http.credential.Authorities;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLEngine;

/**
 * Mutual TLS without a CA. Each node generates a key pair and a self-signed certificate whose serial number is the HMAC
 * of the public key under the shared secret. Only a holder of the secret can compute that number, and the TLS handshake
 * proves possession of the private key. The secret itself is never sent.
 *
 * @param file a {@link SecretFile}; this node uses its first secret and accepts all of them
 */
public record SharedSecret(Path file) implements CredentialSource {

    private static final String HASH = "HmacSHA256";

    /**
     * The bits of the 256-bit HMAC that are dropped, because a serial number must be positive and have at most 20
     * bytes.
     */
    private static final int UNUSED_BITS = 256 - 159;

    /** The certificate never expires, so differing clocks do not matter. */
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    @Override
    public List<Path> files() {
        return List.of(file);
    }

    @Override
    public Credentials load() throws IOException {
        List<String> secrets = SecretFile.read(file);
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            String name = "shared secret";
            X509Certificate certificate = new CertificateTemplate(
                            proof(secrets.getFirst(), pair.getPublic()), name, Instant.EPOCH, NEVER, pair.getPublic())
                    .signedBy(name, pair.getPrivate());
            return new Credentials(
                    pair.getPrivate(),
                    List.of(certificate),
                    List.of(certificate),
                    new Authorities(List.of()),
                    new SecretVerifier(secrets));
        } catch (GeneralSecurityException e) {
            throw new IOException("this JDK cannot generate keys for a shared secret: " + e.getMessage(), e);
        }
    }

    private static BigInteger proof(String secret, PublicKey key) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HASH);
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HASH));
        return new BigInteger(1, mac.doFinal(key.getEncoded())).shiftRight(UNUSED_BITS);
    }

    /** Accepts any peer that proves it knows one of the secrets, whatever its address or name. */
    private static final class SecretVerifier implements CertificateVerifier {

        private final List<String> secrets; // not in a record, which would print them

        SecretVerifier(List<String> secrets) {
            this.secrets = secrets;
        }

        @Override
        public void verifyServer(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
            verifyClient(chain, type); // a server proves the secret in the same way
        }

        @Override
        public void verifyClient(X509Certificate[] chain, String type) throws CertificateException {
            X509Certificate certificate = chain[0];
            byte[] presented = certificate.getSerialNumber().toByteArray();
            try {
                for (String secret : secrets) {
                    if (MessageDigest.isEqual(
                            presented, proof(secret, certificate.getPublicKey()).toByteArray())) {
                        return;
                    }
                }
            } catch (GeneralSecurityException e) {
                throw new CertificateException("cannot verify the shared secret proof", e);
            }
            throw new CertificateException("the shared secret does not match");
        }
    }
}
