package io.balsa.raft.remote;

import io.balsa.raft.transport.http.Tls;
import io.balsa.raft.transport.http.credential.Authorities;
import io.balsa.raft.transport.http.credential.CredentialFile;
import io.balsa.raft.transport.http.credential.PemFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** TLS contexts for endpoints and their clients. For one with a key, use {@link Tls#newContext}. */
public final class ClientTls {

    private ClientTls() {}

    static SSLContext contextOf(Tls certificates) {
        try {
            return certificates.newContext();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /**
     * A context for a client without a certificate, which trusts only the CAs in a PEM or DER file. It reads the file as
     * {@link Tls#pem} does, but skips an incomplete block if the JDK does.
     *
     * @throws IOException if the file cannot be read or holds no certificate
     */
    public static SSLContext trusting(Path authorities) throws IOException {
        Authorities trusted =
                new Authorities(new PemFile(authorities, CredentialFile.readAllBytes(authorities)).certificates());
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, new TrustManager[] {trusted.trustManager()}, null);
            trusted.log(List.of(authorities));
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read CA certificates from " + authorities + ": " + e.getMessage(), e);
        }
    }
}
