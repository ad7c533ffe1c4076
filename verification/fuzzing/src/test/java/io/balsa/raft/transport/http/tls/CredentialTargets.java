package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.tls.CertificateTemplate.der;

import io.balsa.raft.fuzzing.Target;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Stream;

/** The parsers of keys, certificates and shared secrets. */
public final class CredentialTargets {

    private static final KeyPair EC = generate("EC", 256);
    private static final KeyPair RSA = generate("RSA", 512);
    private static final KeyPair EDWARDS = generate("Ed25519", 255);

    /** Where a PKCS #8 structure of this size holds the PKCS #1 key. */
    private static final int PKCS1_AT = 26;

    private CredentialTargets() {}

    public static Target<?> secrets() {
        return Target.ofFile("secret-file", SecretFile::read)
                .throwing(IOException.class)
                .checking((input, secrets) -> Target.require(
                        secrets.stream().allMatch(secret -> secret.length() >= 32), "a secret is too short"))
                .seededWith(
                        "\uFEFF# old\n// new one\n" + "0f".repeat(16) + "\n",
                        "z".repeat(64) + "\nzz==\n",
                        "Bag Attributes\n" + block("EC PARAMETERS", new byte[3]) + block("EC PRIVATE KEY", sec1()));
    }

    public static Target<?> privateKey() {
        return Target.ofBytes("private-key", PrivateKeys::decode)
                .roundTrip(key -> key.orElseThrow().getEncoded())
                .seededWith(sec1(), pkcs1())
                .seededWith(Stream.of(EC, RSA, EDWARDS)
                        .map(pair -> pair.getPrivate().getEncoded()));
    }

    /** One file holds the key and the certificates. */
    public static Target<?> pem() {
        return Target.ofFile("pem", file -> new PemCredentials(file, file, file).load())
                .throwing(IOException.class)
                .allocating(32 << 20) // the JDK's signatures, which match the key with its certificate
                .seededWith(
                        block("EC PRIVATE KEY", sec1()) + certificate(EC),
                        block("RSA PRIVATE KEY", pkcs1()) + certificate(RSA));
    }

    private static KeyPair generate(String algorithm, int bits) {
        try {
            SecureRandom fixed = SecureRandom.getInstance("SHA1PRNG");
            fixed.setSeed(1);
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits, fixed);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] pkcs1() {
        byte[] key = RSA.getPrivate().getEncoded();
        return Arrays.copyOfRange(key, PKCS1_AT, key.length);
    }

    private static byte[] sec1() {
        byte[] secret = ((ECPrivateKey) EC.getPrivate()).getS().toByteArray();
        byte[] curve = HexFormat.of().parseHex("06082a8648ce3d030107");
        return der(0x30, der(0x02, new byte[] {1}), der(0x04, secret), der(0xa0, curve));
    }

    private static String certificate(KeyPair pair) {
        try {
            CertificateTemplate template =
                    new CertificateTemplate(BigInteger.ONE, "node", Instant.EPOCH, Instant.EPOCH, pair.getPublic());
            return block(
                    "CERTIFICATE", template.signedBy("root", EC.getPrivate()).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static String block(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }
}
