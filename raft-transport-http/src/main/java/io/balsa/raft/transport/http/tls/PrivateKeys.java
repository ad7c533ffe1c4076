package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.tls.CertificateTemplate.INTEGER;
import static io.balsa.raft.transport.http.tls.CertificateTemplate.LONG_LENGTH;
import static io.balsa.raft.transport.http.tls.CertificateTemplate.SEQUENCE;
import static io.balsa.raft.transport.http.tls.CertificateTemplate.der;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Decodes unencrypted private keys. The JDK reads only PKCS #8, so PKCS #1 and SEC 1 keys are wrapped in a PKCS #8
 * structure.
 */
final class PrivateKeys {

    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");
    private static final int OCTET_STRING = 0x04;
    private static final int CURVE = 0xa0; // field [0] of an ECPrivateKey, RFC 5915
    private static final byte[] RSA_WITHOUT_PARAMETERS = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_PUBLIC_KEY = HexFormat.of().parseHex("06072a8648ce3d0201");

    private PrivateKeys() {}

    /** Returns the key with this DER encoding, or empty if it is malformed or of an unsupported kind. */
    static Optional<PrivateKey> decode(byte[] encoded) {
        for (String algorithm : ALGORITHMS) {
            try {
                return Optional.of(
                        KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(toPkcs8(encoded))));
            } catch (GeneralSecurityException _) {
                // not of this algorithm
            }
        }
        return Optional.empty();
    }

    /**
     * Converts a key to PKCS #8. The type of the field after the version shows whether the key is PKCS #1, SEC 1 or
     * already PKCS #8.
     */
    private static byte[] toPkcs8(byte[] key) throws InvalidKeySpecException {
        ByteBuffer fields = ByteBuffer.wrap(read(ByteBuffer.wrap(key), SEQUENCE));
        read(fields, INTEGER);
        int tag = nextByte(fields.duplicate());
        if (tag == INTEGER) {
            return wrap(key, RSA_WITHOUT_PARAMETERS);
        }
        if (tag == OCTET_STRING) {
            read(fields, OCTET_STRING);
            return wrap(key, EC_PUBLIC_KEY, read(fields, CURVE));
        }
        return key;
    }

    private static byte[] wrap(byte[] key, byte[]... algorithm) {
        return der(SEQUENCE, der(INTEGER, new byte[1]), der(SEQUENCE, algorithm), der(OCTET_STRING, key));
    }

    private static byte[] read(ByteBuffer in, int tag) throws InvalidKeySpecException {
        int found = nextByte(in);
        int first = nextByte(in);
        int length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first; i++) {
            length = (length << Byte.SIZE) | nextByte(in);
        }
        if (found != tag || length < 0 || length > in.remaining()) {
            throw new InvalidKeySpecException("malformed DER");
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }

    private static int nextByte(ByteBuffer in) throws InvalidKeySpecException {
        if (!in.hasRemaining()) {
            throw new InvalidKeySpecException("truncated DER");
        }
        return Byte.toUnsignedInt(in.get());
    }
}
