package io.balsa.raft.cli.common;

import io.balsa.raft.remote.ClientTls;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.transport.http.Tls;
import io.balsa.raft.transport.http.credential.CredentialFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command authenticates. A token is never an argument, because process lists show those. */
final class CredentialOptions {

    private static final String TOKEN_VARIABLE = "BALSA_TOKEN";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with a bearer token (default: the environment variable " + TOKEN_VARIABLE + ").")
    private @Nullable Path tokenFile;

    @Option(
            names = "--tls-authorities",
            paramLabel = "FILE",
            description = "PEM certificates of the trusted CAs (default: the JVM's).")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "PEM client certificate; needs --tls-key and --tls-authorities.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key, in PEM.")
    private @Nullable Path key;

    @Option(names = "--plaintext", description = "Allow sending the token to other machines without TLS.")
    private boolean plaintext;

    /** A client builder for these servers. Throws IllegalArgumentException if the options or their files are unusable. */
    AdminClient.Builder builderFor(List<URI> servers) {
        AdminClient.Builder client = AdminClient.builder().servers(servers);
        load(servers, client::token, client::tls);
        return plaintext ? client.plaintext() : client;
    }

    /** Like {@link #builderFor}, for commands and queries. */
    RaftClient.Builder serviceBuilderFor(List<URI> servers) {
        RaftClient.Builder client =
                RaftClient.builder().seeds(servers.stream().map(URI::toString).toList());
        load(servers, client::token, client::tls);
        return plaintext ? client.plaintext() : client;
    }

    private void load(List<URI> servers, Consumer<String> useToken, Consumer<SSLContext> useTls) {
        if (authorities != null
                && !servers.stream().allMatch(server -> server.getScheme().equals("https"))) {
            throw new IllegalArgumentException("the TLS options need https:// addresses in --cluster");
        }
        try {
            token().ifPresent(useToken);
            tls().ifPresent(useTls);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read the credentials: " + e.getMessage() + " ("
                            + e.getClass().getSimpleName() + ")",
                    e);
        }
    }

    private Optional<String> token() throws IOException {
        return tokenFile == null
                ? Optional.ofNullable(System.getenv(TOKEN_VARIABLE))
                        .map(String::strip)
                        .filter(token -> !token.isEmpty())
                : Optional.of(tokenIn(tokenFile));
    }

    /** A token may begin with {@code #}, so a file's only line is never a comment. Errors never quote the file. */
    static String tokenIn(Path file) throws IOException {
        List<String> lines = CredentialFile.text(file, CredentialFile.readAllBytes(file))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        List<String> tokens = lines.stream()
                .filter(line -> lines.size() == 1 || !line.startsWith("#"))
                .toList();
        if (tokens.size() != 1) {
            throw new IllegalArgumentException(
                    file + " must hold one token, but has " + tokens.size() + " lines that are not blank or comments");
        }
        return tokens.getFirst();
    }

    private Optional<SSLContext> tls() throws IOException {
        if (certificate == null && key == null) {
            return authorities == null ? Optional.empty() : Optional.of(ClientTls.trusting(authorities));
        }
        if (certificate == null || key == null || authorities == null) {
            throw new IllegalArgumentException(
                    "--tls-certificate, --tls-key and --tls-authorities must be used together");
        }
        return Optional.of(Tls.pem(certificate, key, authorities).newContext());
    }
}
