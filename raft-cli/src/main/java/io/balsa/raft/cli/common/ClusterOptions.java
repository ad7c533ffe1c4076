package io.balsa.raft.cli.common;

import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.waiting.Waits;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** The options that every client command has. */
public final class ClusterOptions {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SELECTION_TIMEOUT = Duration.ofSeconds(4);

    @Option(
            names = "--cluster",
            required = true,
            paramLabel = "URL,URL,...",
            description = "Client addresses of the servers, for example 127.0.0.1:8081 or https://node1.example.")
    private String cluster = "";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "How long to try (default: 10s; 6m for membership changes and backups; 1h for verify"
                    + " and application levels).")
    private @Nullable Duration timeout;

    @Option(
            names = "--group",
            paramLabel = "N",
            description =
                    "The Raft group, on servers that host several (default: 0; for status, doctor and verify, all).")
    private @Nullable Integer group;

    private record Route(List<URI> servers, Duration limit) {}

    private final Map<Route, AdminClient> clients = new ConcurrentHashMap<>();
    private final Waits waits = new Waits();
    private boolean closesClients = true;

    @Mixin
    private final CredentialOptions credentials = new CredentialOptions();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /** Options whose clients stay open after the command, because another program owns them. */
    public static ClusterOptions withLastingClients() {
        ClusterOptions options = new ClusterOptions();
        options.closesClients = false;
        return options;
    }

    public List<URI> servers() {
        try {
            return ServerUrls.parseList(cluster);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    public int group() {
        return group == null ? 0 : group;
    }

    public boolean namesGroup() {
        return group != null;
    }

    /** The options with which another command reaches the same servers, quoted for a shell. */
    public String connection() {
        return spec.commandLine().getParseResult().matchedOptions().stream()
                .filter(option -> option.longestName().matches("--(cluster|token-file|tls-.*|plaintext)"))
                .map(option -> option.longestName()
                        + (option.arity().max() == 0
                                ? ""
                                : " " + ShellText.quoted(Objects.toString(option.getValue()))))
                .collect(Collectors.joining(" "));
    }

    /** Asks each server. A {@link Survey.Discovering} program also asks the members that {@code --cluster} leaves out. */
    public Survey survey(BiFunction<AdminClient, URI, JsonNode> question) {
        return surveyWith(client(), question, discovers());
    }

    /** A survey that only selects a server, and so waits briefly for a hung one, whatever {@code --timeout} says. */
    public Survey briefSurvey(BiFunction<AdminClient, URI, JsonNode> question) {
        return surveyWith(cappedClient(SELECTION_TIMEOUT), question, discovers());
    }

    /** Like {@link #briefSurvey}, but every program also asks the members that {@code --cluster} leaves out. */
    public Survey briefSurveyOfMembers(BiFunction<AdminClient, URI, JsonNode> question) {
        return surveyWith(cappedClient(SELECTION_TIMEOUT), question, /* discover= */ true);
    }

    private boolean discovers() {
        return spec.root().userObject() instanceof Survey.Discovering;
    }

    private Survey surveyWith(AdminClient client, BiFunction<AdminClient, URI, JsonNode> question, boolean discover) {
        Survey survey = new Survey(server -> question.apply(client, server));
        servers().forEach(survey::ask);
        if (discover) {
            survey.followGroup(client);
            survey.askOtherMembers();
        }
        return survey;
    }

    /** Like {@link #survey}, but without {@code --group} a multi-group host reports on all its groups. */
    public Survey surveyHosts(BiFunction<AdminClient, URI, JsonNode> questionForNodes) {
        if (namesGroup() || !discovers()) {
            return survey(questionForNodes);
        }
        // A long --timeout is meant for the change that follows, not for a hung host.
        AdminClient impatient = cappedClient(DEFAULT_TIMEOUT);
        return survey((client, server) ->
                hostReport(impatient, server).orElseGet(() -> questionForNodes.apply(client, server)));
    }

    /** The report of a multi-group host; empty if the server is a standalone node. */
    public static Optional<JsonNode> hostReport(AdminClient client, URI server) {
        try {
            return Optional.of(client.host(server).status()).filter(Survey::isOfHost);
        } catch (HttpCallException e) {
            if (e.status() != 404) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public AdminClient client() {
        return client(DEFAULT_TIMEOUT);
    }

    /** A client that tries for as long as the user says, or else for {@code otherwise}. */
    public AdminClient client(Duration otherwise) {
        return clientWith(timeout(otherwise));
    }

    /** A client whose requests take no longer than this, or than the user says. */
    public AdminClient cappedClient(Duration cap) {
        return clientWith(Collections.min(List.of(timeout(cap), cap)));
    }

    private AdminClient clientWith(Duration limit) {
        return clientOf(servers(), limit);
    }

    /** A client of other servers than those in {@code --cluster}, with the same credentials. */
    public AdminClient clientOf(List<URI> servers, Duration limit) {
        return clients.computeIfAbsent(
                new Route(servers, limit),
                _ -> credentials
                        .builderFor(servers)
                        .group(group())
                        .timeout(limit)
                        .build());
    }

    /** Forgets the admin clients. Unless they are lasting, closes them, because their threads would delay the JVM's exit (ADR 292). */
    void releaseClients() {
        if (closesClients) {
            clients.values().forEach(client -> client.http().close());
        }
        clients.clear();
    }

    /** A new client for commands and queries, which the caller closes. */
    public RaftClient serviceClient(String clusterName) {
        return credentials
                .serviceBuilderFor(servers())
                .cluster(clusterName)
                .timeout(timeout())
                .build();
    }

    /** Where a command names what it waits for between requests. The clients name their own waits. */
    public Waits waits() {
        return waits;
    }

    /** The reasons of the command's waits, and then those of its clients. */
    List<String> waitsLasting(Duration atLeast) {
        return Stream.concat(
                        waits.lasting(atLeast).stream(),
                        clients.values().stream().flatMap(client -> client.http().waitsLasting(atLeast).stream()))
                .distinct()
                .toList();
    }

    public Duration timeout() {
        return timeout(DEFAULT_TIMEOUT);
    }

    public Duration timeout(Duration otherwise) {
        if (timeout != null && timeout.isZero()) {
            throw new ParameterException(spec.commandLine(), "--timeout must be positive");
        }
        return timeout == null ? otherwise : timeout;
    }
}
