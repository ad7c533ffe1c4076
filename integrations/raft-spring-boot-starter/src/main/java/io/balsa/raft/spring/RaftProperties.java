package io.balsa.raft.spring;

import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.NestedExceptionUtils;

/**
 * The {@code balsa.*} properties. Not public, so that the records can gain components.
 *
 * @param cluster Name of the cluster, shared by its nodes and clients.
 * @param config Settings of RaftConfig, such as election-timeout.
 * @param snapshots Settings of SnapshotConfig, such as every-entries.
 * @param storage Settings of FileStorage or of a host's SharedFileStorage, such as segment-bytes.
 * @param transport Settings of HttpTransport, such as connect-timeout.
 */
@ConfigurationProperties(prefix = "balsa", ignoreUnknownFields = false)
record RaftProperties(
        @Nullable String cluster,
        @DefaultValue Node node,
        @DefaultValue Sharding sharding,
        @DefaultValue Peers peers,
        @DefaultValue Server endpoint,
        @DefaultValue Client client,
        @DefaultValue Map<String, String> config,
        @DefaultValue Map<String, String> snapshots,
        @DefaultValue Map<String, String> storage,
        @DefaultValue Map<String, String> transport) {

    /**
     * The local node. A host uses only the id, the data directory and the explicit bootstrap.
     *
     * @param id Positive id of this node or host.
     * @param data Data directory.
     * @param members Peer addresses of the initial voters, by id.
     * @param learners Peer addresses of the initial learners, by id.
     * @param addressOverrides Peer addresses to use instead of the replicated ones, by id.
     * @param join Whether to wait to be added to the members' cluster instead of bootstrapping.
     * @param explicitBootstrap Whether a new cluster or group waits for an operator to bootstrap it.
     * @param rebuildState Whether to rebuild a durable state machine at this start.
     * @param coordination Whether this node runs coordination, and provides a Coordinator.
     * @param selfManaged Self-managed membership, which any of its properties turns on.
     */
    record Node(
            @Nullable Long id,
            @Nullable String data,
            @DefaultValue Map<Long, String> members,
            @DefaultValue Map<Long, String> learners,

            @DefaultValue Map<Long, String> addressOverrides,
            boolean join,
            @Nullable Boolean explicitBootstrap,

            boolean rebuildState,
            boolean coordination,
            @DefaultValue SelfManaged selfManaged) {}

    /**
     * Self-managed membership.
     *
     * @param address Peer address of this node. Defaults to its entry among the initial members.
     * @param voters Number of voters to keep: odd, from 3 to 9.
     * @param replaceAfter How long a voter may be silent before a spare replaces it. Defaults to 5m.
     * @param removeAfter How long a learner may be silent before it is removed. Defaults to 24h.
     */
    record SelfManaged(
            @Nullable String address,
            @Nullable Integer voters,
            @Nullable String replaceAfter,
            @Nullable String removeAfter) {}

    /**
     * The limits of a host.
     *
     * @param consensusThreads Number of threads that run consensus for a host's groups.
     * @param applyThreads Number of threads that run a host's state machines.
     * @param maxSnapshots Number of large snapshots that a host writes at once, and that it restores at once.
     * @param maxElections Number of a host's replicas that campaign at once.
     */
    record Sharding(
            @Nullable Integer consensusThreads,
            @Nullable Integer applyThreads,
            @Nullable Integer maxSnapshots,
            @Nullable Integer maxElections) {

        boolean isSet() {
            return consensusThreads != null || applyThreads != null || maxSnapshots != null || maxElections != null;
        }
    }

    /**
     * Connections between nodes.
     *
     * @param listen Address to bind. Defaults to this node's member address. Required for a host.
     * @param secretFile File with the secret from which the nodes derive mutual TLS.
     * @param sslBundle SSL bundle with this node's certificate and the cluster's CA.
     * @param tls PEM files in place of an SSL bundle.
     * @param plaintext Whether to accept peers on other machines without TLS.
     */
    record Peers(
            @Nullable String listen,
            @Nullable String secretFile,
            @Nullable String sslBundle,
            @DefaultValue Pem tls,
            boolean plaintext) {}

    /**
     * The endpoint for clients and operators.
     *
     * @param listen Address to bind.
     * @param advertise URL at which clients reach this endpoint. Defaults to the bound address.
     * @param admin Whether to serve the admin API.
     * @param livePage Whether to serve the live page.
     * @param backupDirectory Where a backup is staged until it is downloaded. Defaults to the JVM's temporary directory.
     * @param accessFile File that grants rights to tokens and certificates.
     * @param sslBundle SSL bundle with the server certificate and the clients' CA.
     * @param tls PEM files in place of an SSL bundle.
     * @param plaintext Whether to serve other machines without TLS.
     */
    record Server(
            @Nullable String listen,
            @Nullable String advertise,
            boolean admin,
            boolean livePage,
            @Nullable String backupDirectory,
            @Nullable String accessFile,
            @Nullable String sslBundle,
            @DefaultValue Pem tls,
            boolean plaintext) {}

    /**
     * The files for TLS.
     *
     * @param certificate PEM file with this node's certificate.
     * @param key PEM file with that certificate's private key.
     * @param authorities PEM file with the CAs that the other side's certificate must come from.
     */
    record Pem(
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String authorities) {}

    /**
     * The remote client.
     *
     * @param seeds URLs of one or more endpoints.
     * @param token Bearer token.
     * @param sslBundle SSL bundle with the endpoints' CA and, optionally, a client certificate.
     * @param timeout Deadline of a request, including retries.
     * @param maxPendingBytes Size of all pending requests, which also limits a single command. Defaults to 32MiB.
     * @param plaintext Whether to send the token to other machines without TLS.
     * @param coordination Whether to provide a Coordinator on the remote cluster.
     * @param coordinationGroup Group that runs coordination. Defaults to 0.
     * @param maxClockDrift Maximum relative drift between the Coordinator's clock and the servers'. Defaults to 0.1.
     */
    record Client(
            @DefaultValue List<String> seeds,
            @Nullable String token,
            @Nullable String sslBundle,
            @Nullable String timeout,
            @Nullable String maxPendingBytes,
            boolean plaintext,
            boolean coordination,
            @Nullable Integer coordinationGroup,
            @Nullable Double maxClockDrift) {

        /** This client with another seed, and without its credentials. */
        Client redirectedTo(String seed) {
            return new Client(
                    List.of(seed),
                    null,
                    null,
                    timeout,
                    maxPendingBytes,
                    false,
                    coordination,
                    coordinationGroup,
                    maxClockDrift);
        }

        /** Spring has already split the list at its commas. */
        List<String> seedList() {
            String text = required("client.seeds", String.join(",", seeds));
            try {
                return Lists.parse(text);
            } catch (IllegalArgumentException e) {
                throw invalid("balsa.client.seeds", e);
            }
        }

        /** Spring's syntax comes first, because it was released: {@code 500} is in milliseconds, and {@code 1M} a minute. */
        Optional<Duration> timeoutDuration() {
            if (timeout == null || timeout.isEmpty()) {
                return Optional.empty();
            }
            try {
                return Optional.of(DurationStyle.detectAndParse(timeout));
            } catch (IllegalArgumentException _) {
                try {
                    return Optional.of(Durations.parse(timeout));
                } catch (IllegalArgumentException e) {
                    throw invalid("balsa.client.timeout", e);
                }
            }
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Client" + seeds;
        }
    }

    static IllegalArgumentException invalid(String property, Exception cause) {
        String reason = NestedExceptionUtils.getMostSpecificCause(cause).getMessage();
        return new IllegalArgumentException(property + " is invalid: " + reason, cause);
    }

    static <T> T required(String name, @Nullable T value) {
        if (value == null || value.toString().isBlank()) {
            throw new IllegalArgumentException("balsa." + name + " is not set");
        }
        return value;
    }
}
