package io.balsa.raft.cli.witness;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the witness's two ports: their addresses, their TLS and who may use them. */
final class Listeners {

    @Option(names = "--listen", required = true, paramLabel = "HOST:PORT", description = "Listen address for peers.")
    private Endpoint listen = Endpoint.parse("localhost:0");

    @Option(names = "--tls-certificate", paramLabel = "FILE", description = "PEM certificate for peer TLS.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key, in PEM.")
    private @Nullable Path key;

    @Option(names = "--tls-authorities", paramLabel = "FILE", description = "PEM certificates of the peers' CAs.")
    private @Nullable Path authorities;

    @Option(names = "--secret-file", paramLabel = "FILE", description = "The peers' secret, instead of certificates.")
    private @Nullable Path secret;

    @Option(names = "--plain-http", description = "Accept remote peers without TLS; for trusted networks only.")
    private boolean plain;

    @Option(
            names = "--http",
            required = true,
            paramLabel = "HOST:PORT",
            description = {
                "Listen address for clients.",
                "The port opens once the store is read. Unless it is on loopback, it needs"
                        + " --http-access and TLS, or --http-plaintext."
            })
    private Endpoint http = Endpoint.parse("localhost:0");

    @Option(
            names = "--http-advertise",
            paramLabel = "URL",
            description = {
                "Where clients reach --http.",
                "For a wildcard address, the default is the witness's host in --peers or --listen."
            })
    private @Nullable String advertised;

    @Option(names = "--http-access", paramLabel = "FILE", description = "Grants rights to tokens and certificates.")
    private @Nullable Path grants;

    @Option(names = "--http-tls-certificate", paramLabel = "FILE", description = "PEM certificate for HTTPS.")
    private @Nullable Path httpCertificate;

    @Option(names = "--http-tls-key", paramLabel = "FILE", description = "Its private key, in PEM.")
    private @Nullable Path httpKey;

    @Option(names = "--http-tls-authorities", paramLabel = "FILE", description = "Its CA and the clients' CAs, in PEM.")
    private @Nullable Path httpAuthorities;

    @Option(names = "--http-plaintext", description = "Serve other machines without TLS or without --http-access.")
    private boolean plaintext;

    HttpTransport.Builder transport() {
        Optional<Tls> certificates = pem("--tls", certificate, key, authorities);
        require(certificates.isEmpty() || secret == null, "use either certificates or --secret-file");
        Optional<Tls> tls = certificates.or(() -> Optional.ofNullable(secret).map(Tls::sharedSecret));
        require(tls.isPresent() || !listen.isHttps(), "--listen with https:// needs certificates or --secret-file");
        HttpTransport.Builder transport = HttpTransport.builder().listen(listen.authority());
        tls.ifPresent(transport::tls);
        return plain ? transport.plainHttp() : transport;
    }

    RaftEndpoint.Builder endpoint(RaftNode node, List<Member> members) throws IOException {
        Optional<Tls> tls = pem("--http-tls", httpCertificate, httpKey, httpAuthorities);
        require(tls.isPresent() || !http.isHttps(), "--http with https:// needs --http-tls-certificate");
        require(
                plaintext
                        || (tls.isPresent() && grants != null)
                        || address(http).isLoopbackAddress(),
                "--http on " + http.host() + " needs --http-access and --http-tls-certificate, or --http-plaintext");
        AccessControl access = access();
        RaftEndpoint.Builder endpoint = RaftEndpoint.builder(node)
                .listen(http.authority())
                .access(plaintext ? access.allowingPlaintext() : access);
        tls.ifPresent(endpoint::tls);
        if (advertised != null || !http.isWildcard()) {
            return advertised == null ? endpoint : endpoint.advertise(advertised);
        }
        // Clients cannot connect to a wildcard address, so they get the host that the peers use.
        Endpoint own = members.stream()
                .filter(member -> member.id().equals(node.identity().node()))
                .map(member -> Endpoint.parse(member.address()))
                .findAny()
                .orElse(listen);
        require(!own.isWildcard(), "--http on " + http.host() + " needs --http-advertise");
        return endpoint.advertise(own.withPort(http.port()).authority());
    }

    /** The endpoint starts after the node, but a port that is taken must leave the data directory unchanged. */
    void requireFreeClientPort() throws CommandFailure {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address(http), http.port()));
        } catch (IOException e) {
            throw new CommandFailure("cannot listen for clients on " + http.authority() + ": " + e.getMessage());
        }
    }

    private AccessControl access() {
        try {
            return (grants == null
                            ? AccessControl.builder()
                            : AccessControl.builder().file(grants))
                    .build();
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read --http-access: " + e, e);
        }
    }

    private static Optional<Tls> pem(String prefix, @Nullable Path chain, @Nullable Path key, @Nullable Path trusted) {
        if (chain != null && key != null && trusted != null) {
            return Optional.of(Tls.pem(chain, key, trusted));
        }
        require(
                chain == null && key == null && trusted == null,
                prefix + "-certificate, " + prefix + "-key and " + prefix + "-authorities must be used together");
        return Optional.empty();
    }

    private static InetAddress address(Endpoint endpoint) throws IOException {
        return InetAddress.getByName(endpoint.host());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
