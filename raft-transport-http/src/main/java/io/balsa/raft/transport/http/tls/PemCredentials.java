package io.balsa.raft.transport.http.tls;

import io.balsa.raft.transport.http.credential.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.List;

/** Credentials in PEM or DER files: the node's certificate chain, its key, and the trusted CA certificates. */
public record PemCredentials(Path certificates, Path privateKey, Path authorities) implements CredentialSource {

    @Override
    public List<Path> files() {
        return List.of(certificates, privateKey, authorities);
    }

    @Override
    public Credentials load() throws IOException {
        PrivateKey key = readKey();
        try {
            return Credentials.of(
                    key,
                    PemFile.read(certificates).certificates(),
                    PemFile.read(authorities).certificates());
        } catch (IOException e) {
            throw new IOException(certificates + " and " + privateKey + ": " + e.getMessage(), e);
        }
    }

    private PrivateKey readKey() throws IOException {
        try {
            return PrivateKeys.decode(PemFile.read(privateKey).privateKey())
                    .orElseThrow(() -> PemFile.unusableKey(privateKey));
        } catch (IllegalArgumentException e) {
            throw new IOException(privateKey + ": malformed private key", e);
        }
    }
}
