package io.balsa.raft.examples.kvstore;

import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;

/** Creates PEM certificates for loopback servers in one directory, with the JDK's keytool. */
public final class Certificates {

    private static final String PASSWORD = "changeit";

    private final Path directory;
    private final Path store;

    /** Creates a new certificate authority. */
    public Certificates(Path directory) throws IOException {
        this.directory = directory;
        this.store = directory.resolve("keys.p12");
        Launcher.keytool(store, PASSWORD, "-genkeypair -alias authority -keyalg EC -dname CN=authority -ext bc:c");
        Launcher.keytool(store, PASSWORD, "-exportcert -rfc -alias authority -file authorities.pem");
    }

    /** Returns the file with the authority's certificate. */
    public Path authorities() {
        return directory.resolve("authorities.pem");
    }

    /** Creates a key and a certificate for a server of this cluster, such as {@code n1.key} and {@code n1.pem}. */
    public void make(String cluster, long id) throws IOException, GeneralSecurityException {
        Launcher.keytool(store, PASSWORD, "-genkeypair -alias n" + id + " -keyalg EC -dname CN=n" + id);
        renew(cluster, id);
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        byte[] key = keys.getKey("n" + id, PASSWORD.toCharArray()).getEncoded();
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
        Files.writeString(
                directory.resolve("n" + id + ".key"),
                "-----BEGIN PRIVATE KEY-----\n" + text + "\n-----END PRIVATE KEY-----\n");
    }

    /** Replaces a server's certificate with a new one. */
    public void renew(String cluster, long id) throws IOException {
        Launcher.keytool(store, PASSWORD, "-certreq -file request -alias n" + id);
        String names = "SAN=uri:raft://" + cluster + "/" + id + ",ip:127.0.0.1";
        Launcher.keytool(
                store, PASSWORD, "-gencert -rfc -alias authority -infile request -outfile fresh -ext " + names);
        Files.move(
                directory.resolve("fresh"),
                directory.resolve("n" + id + ".pem"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }
}
