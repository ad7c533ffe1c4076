package io.balsa.raft.transport.http.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Credentials in a PKCS #12 file. It is not a record, because a record's {@code toString} would print the password. */
public final class KeyStoreCredentials implements CredentialSource {

    private final Path file;
    private final String password;

    public KeyStoreCredentials(Path file, String password) {
        this.file = Objects.requireNonNull(file, "file");
        this.password = Objects.requireNonNull(password, "password");
    }

    @Override
    public List<Path> files() {
        return List.of(file);
    }

    @Override
    public Credentials load() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password.toCharArray());
            return read(store);
        } catch (NoSuchFileException e) {
            throw new IOException(file + ": no such file", e);
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": the key store is corrupt, or the password is wrong: " + e.getMessage(), e);
        }
    }

    private Credentials read(KeyStore store) throws GeneralSecurityException, IOException {
        List<X509Certificate> authorities = new ArrayList<>();
        List<X509Certificate> chain = new ArrayList<>();
        PrivateKey key = null;
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                authorities.add((X509Certificate) store.getCertificate(alias));
            } else if (key != null) {
                throw new IOException("the key store has more than one private key");
            } else {
                if (!(store.getKey(alias, password.toCharArray()) instanceof PrivateKey found)) {
                    throw new IOException("the key store has a key that is not a private key");
                }
                key = found;
                for (Certificate certificate : store.getCertificateChain(alias)) {
                    chain.add((X509Certificate) certificate);
                }
            }
        }
        if (key == null) {
            throw new IOException("no private key found");
        }
        X509Certificate last = chain.getLast();
        if (chain.size() > 1 && last.getIssuerX500Principal().equals(last.getSubjectX500Principal())) {
            authorities.add(last);
        }
        return Credentials.of(key, chain, authorities);
    }
}
