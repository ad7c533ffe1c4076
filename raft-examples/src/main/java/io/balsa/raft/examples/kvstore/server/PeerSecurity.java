package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Server options for peer authentication. */
public final class PeerSecurity {

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "This server's PEM certificate for peer TLS; needs the next two options.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key, in PEM.")
    private @Nullable Path key;

    @Option(
            names = "--tls-authorities",
            paramLabel = "FILE",
            description = "PEM certificates of the CAs trusted for peers.")
    private @Nullable Path authorities;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File with a shared secret of at least 32 characters, instead of certificates.")
    private @Nullable Path secret;

    @Option(
            names = "--plain-http",
            description = "Accept remote peers without TLS or authentication; for trusted networks only.")
    private boolean plain;

    /**
     * Configures the transport with these options.
     *
     * @throws IllegalArgumentException if the options conflict
     */
    HttpTransport.Builder applyTo(HttpTransport.Builder transport) {
        tls().ifPresent(transport::tls);
        return plain ? transport.plainHttp() : transport;
    }

    private Optional<Tls> tls() {
        if (certificate == null && key == null && authorities == null) {
            return Optional.ofNullable(secret).map(Tls::sharedSecret);
        }
        if (certificate == null || key == null || authorities == null) {
            throw new IllegalArgumentException(
                    "--tls-certificate, --tls-key and --tls-authorities must be used together");
        }
        if (secret != null) {
            throw new IllegalArgumentException("use either certificates or --secret-file");
        }
        return Optional.of(Tls.pem(certificate, key, authorities));
    }

    /** Checks the options before anything is opened. */
    public void check(Endpoint listen) {
        if (tls().isEmpty() && listen.isHttps()) {
            throw new IllegalArgumentException("--listen with https:// needs certificates or --secret-file");
        }
    }
}
