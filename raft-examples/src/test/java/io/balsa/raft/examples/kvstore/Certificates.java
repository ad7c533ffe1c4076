package io.balsa.raft.examples.kvstore;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Creates PEM certificates for loopback servers in one directory, with the JDK's keytool. */
public final class Certificates {

    private static final String PASSWORD = "changeit";

    private final Path directory;
    private final Path store;

    /** Creates a new certificate authority. */
    public Certificates(Path directory) throws IOException {
        this.directory = directory;
        this.store = directory.resolve("keys.p12");
        keytool(
                new byte[0],
                "-genkeypair",
                "-alias",
                "authority",
                "-keyalg",
                "EC",
                "-dname",
                "CN=authority",
                "-ext",
                "bc:c");
        Files.write(authorities(), keytool(new byte[0], "-exportcert", "-rfc", "-alias", "authority"));
    }

    /** Returns the file with the authority's certificate. */
    public Path authorities() {
        return directory.resolve("authorities.pem");
    }

    /** Creates a key and a certificate for a server of this cluster, such as {@code n1.key} and {@code n1.pem}. */
    public void make(String cluster, long id) throws IOException, GeneralSecurityException {
        keytool(new byte[0], "-genkeypair", "-alias", "n" + id, "-keyalg", "EC", "-dname", "CN=n" + id);
        renew(cluster, id);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        byte[] key = keys.getKey("n" + id, PASSWORD.toCharArray()).getEncoded();
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
        Files.writeString(
                directory.resolve("n" + id + ".key"),
                "-----BEGIN PRIVATE KEY-----\n" + text + "\n-----END PRIVATE KEY-----\n");
    }

    /** Replaces a server's certificate with a new one. */
    public void renew(String cluster, long id) throws IOException {
        byte[] request = keytool(new byte[0], "-certreq", "-alias", "n" + id);
        String names = "SAN=uri:raft://" + cluster + "/" + id + ",ip:127.0.0.1";
        byte[] certificate = keytool(request, "-gencert", "-rfc", "-alias", "authority", "-ext", names);
        Path fresh = Files.write(directory.resolve("fresh"), certificate);
        Files.move(
                fresh,
                directory.resolve("n" + id + ".pem"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private byte[] keytool(byte[] input, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD, "-storetype", "PKCS12"));
        Path errors = directory.resolve("keytool.log");
        Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        process.getOutputStream().write(input);
        process.getOutputStream().close();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        process.getInputStream().transferTo(out);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command + ": " + Files.readString(errors) + out.toString(StandardCharsets.UTF_8));
        }
        return out.toByteArray();
    }
}
