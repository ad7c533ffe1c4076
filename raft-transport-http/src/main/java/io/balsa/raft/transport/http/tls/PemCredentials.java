package io.balsa.raft.transport.http.tls;

import io.balsa.raft.transport.http.credential.CredentialFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Credentials in PEM or DER files: the node's certificate chain, its key, and the trusted CA certificates. */
public record PemCredentials(Path certificates, Path privateKey, Path authorities) implements CredentialSource {

    /** The label and base64 text of a PEM block. */
    private record Block(String label, String text) {

        byte[] bytes() {
            return Base64.getMimeDecoder().decode(text);
        }
    }

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----([A-Za-z0-9+/=\\s\\h]*)-----END \\1-----");

    /** The label of a binary file, which does not say what it holds. */
    private static final String DER = "DER";

    private static final Set<String> CERTIFICATE_LABELS = Set.of("CERTIFICATE", "PKCS7", DER);

    @Override
    public List<Path> files() {
        return List.of(certificates, privateKey, authorities);
    }

    @Override
    public Credentials load() throws IOException {
        PrivateKey key = readKey();
        try {
            return Credentials.of(key, readCertificates(certificates), readCertificates(authorities));
        } catch (IOException e) {
            throw new IOException(certificates + " and " + privateKey + ": " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> readCertificates(Path file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocksOf(file)) {
                if (CERTIFICATE_LABELS.contains(block.label())) {
                    factory.generateCertificates(new ByteArrayInputStream(block.bytes()))
                            .forEach(certificate -> found.add((X509Certificate) certificate));
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException(file + ": malformed certificate", e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + ": no certificate found (BEGIN CERTIFICATE)");
        }
        return found;
    }

    private PrivateKey readKey() throws IOException {
        for (Block block : blocksOf(privateKey)) {
            if (block.label().endsWith("PRIVATE KEY") || block.label().equals(DER)) {
                try {
                    return PrivateKeys.decode(block.bytes()).orElseThrow(() -> unusableKey(privateKey));
                } catch (IllegalArgumentException e) {
                    throw new IOException(privateKey + ": malformed private key", e);
                }
            }
        }
        throw new IOException(privateKey + ": no private key found (BEGIN PRIVATE KEY)");
    }

    private static IOException unusableKey(Path file) {
        return new IOException(file + ": the private key is encrypted, corrupt, or not an EC, RSA or EdDSA key;"
                + " convert it with 'openssl pkcs8 -topk8 -nocrypt'");
    }

    private static List<Block> blocksOf(Path file) throws IOException {
        byte[] bytes = CredentialFile.read(file);
        String text = CredentialFile.text(bytes);
        if (bytes.length > 0 && bytes[0] == 0x30 && !text.contains("-----BEGIN ")) { // the tag of a SEQUENCE
            return List.of(new Block(DER, Base64.getEncoder().encodeToString(bytes)));
        }
        if (text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw unusableKey(file);
        }
        Matcher matcher = BLOCK.matcher(text);
        List<Block> blocks = new ArrayList<>();
        while (matcher.find()) {
            blocks.add(new Block(matcher.group(1), matcher.group(2)));
        }
        if (blocks.size() != text.split("-----BEGIN ", -1).length - 1) {
            throw new IOException(file + ": incomplete or malformed PEM block"); // the file may be half written
        }
        return blocks;
    }
}
