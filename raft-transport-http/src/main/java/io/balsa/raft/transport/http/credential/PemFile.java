package io.balsa.raft.transport.http.credential;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates and the key in a PEM or DER file, for servers and clients alike. Immutable. An exception's message includes the path. */
public final class PemFile {

    /** The label and base64 text of a PEM block. */
    private record Block(String label, String text) {

        Block(String label, byte[] bytes) {
            this(label, Base64.getEncoder().encodeToString(bytes));
        }

        byte[] bytes() {
            return Base64.getMimeDecoder().decode(text);
        }
    }

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN(.{0,64}?)-----([A-Za-z0-9+/=\\s\\h]*)-----END\\1-----");

    /** Elsewhere in a line, the mark is part of a comment. */
    private static final Pattern BEGIN_LINE = Pattern.compile("(?m)^\\h*-----BEGIN ");

    /** A block in UTF-16 or UTF-32, which would otherwise be skipped like a comment. */
    private static final Pattern WIDE_BEGIN = Pattern.compile(String.join("\\x00{1,3}", "-", "B", "E", "G", "I", "N"));

    /** A long SEQUENCE, where a DER file was concatenated with a PEM file. No UTF-8 text has these two bytes. */
    private static final Pattern BINARY_PART = Pattern.compile("(?s)(?:\\A|-----[\\r\\n])(0[\\x80-\\x84].*)");

    /** The label of a binary file, which does not say what it holds. */
    private static final String DER = "DER";

    /** These blocks must hold certificates. Others may, because tools use further labels for them. */
    private static final Set<String> CERTIFICATE_LABELS = Set.of("CERTIFICATE", "PKCS7", DER);

    private final Path file;
    private final byte[] bytes;
    private final boolean incomplete;
    private final List<Block> blocks = new ArrayList<>();

    /** Splits the file's bytes into blocks. */
    public PemFile(Path file, byte[] bytes) throws IOException {
        this.file = file;
        this.bytes = bytes.clone();
        // Only the ASCII of the blocks counts, and the rest of the file may be binary.
        String text = new String(bytes, StandardCharsets.UTF_8).replace(CredentialFile.BYTE_ORDER_MARK, "");
        if (WIDE_BEGIN.matcher(text).find()) {
            throw new IOException(CredentialFile.notUtf8(file));
        }
        if (bytes.length > 0 && bytes[0] == 0x30 && !text.contains("-----BEGIN ")) { // the tag of a SEQUENCE
            blocks.add(new Block(DER, bytes));
            incomplete = false;
            return;
        }
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            blocks.add(new Block(block.group(1).strip(), block.group(2)));
        }
        incomplete = BEGIN_LINE.matcher(block.replaceAll("\n")).find();
        if (incomplete && !jdkFindsCertificates()) {
            throw text.contains("Proc-Type: 4,ENCRYPTED") ? unusableKey(file) : incompleteBlock(file);
        }
        Matcher binary = BINARY_PART.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        if (binary.find()) {
            blocks.add(new Block("", binary.group(1).getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    /** Reads a file that is reloaded while it may be half written. Any incomplete block fails it, so that the old credentials stay in use. */
    public static PemFile read(Path file) throws IOException {
        PemFile read = new PemFile(file, CredentialFile.read(file));
        if (read.incomplete) {
            throw incompleteBlock(file);
        }
        return read;
    }

    private static IOException incompleteBlock(Path file) {
        return new IOException(file + ": incomplete or malformed PEM block");
    }

    /** Returns at least one certificate. */
    public List<X509Certificate> certificates() throws IOException {
        Set<X509Certificate> found = new LinkedHashSet<>();
        for (Block block : blocks) {
            try {
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(block.bytes()))
                        .forEach(certificate -> found.add((X509Certificate) certificate));
            } catch (CertificateException | IllegalArgumentException e) {
                if (CERTIFICATE_LABELS.contains(block.label()) && !jdkFindsCertificates()) {
                    throw new IOException(file + ": malformed certificate", e);
                }
            }
        }
        if (found.isEmpty()) {
            throw new IOException(file + ": no certificate found (BEGIN CERTIFICATE)");
        }
        return List.copyOf(found);
    }

    /** The JDK skips some flawed blocks, such as a truncated last one. They must not fail a file that other Java programs can use. */
    private boolean jdkFindsCertificates() {
        try {
            return !CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(bytes))
                    .isEmpty();
        } catch (CertificateException _) {
            return false;
        }
    }

    /** Returns the encoding of the first private key. */
    public byte[] privateKey() throws IOException {
        for (Block block : blocks) {
            if (block.label().endsWith("PRIVATE KEY") || block.label().equals(DER)) {
                return block.bytes();
            }
        }
        throw new IOException(file + ": no private key found (BEGIN PRIVATE KEY)");
    }

    public static IOException unusableKey(Path file) {
        return new IOException(file + ": the private key is encrypted, corrupt, or not an EC, RSA or EdDSA key;"
                + " convert it with 'openssl pkcs8 -topk8 -nocrypt'");
    }
}
