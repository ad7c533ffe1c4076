package io.balsa.raft.remote.admin;

import io.balsa.raft.Outcome;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.shared.version.LibraryVersions;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.http.credential.Placeholder;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/**
 * A client of the admin API of one Raft group. It is thread-safe, and every call blocks.
 *
 * <pre>{@code
 * AdminClient admin = AdminClient.builder().servers(addresses).token(token).build();
 * admin.replace(2, 4, "https://node4:7001");
 * admin.backup(addresses.get(0), Path.of("backup"), ReadPolicy.LINEARIZABLE, (bytes, total) -> {});
 * }</pre>
 *
 * <p>Methods that take a server ask that server, once. The others find the leader, and retry only while the request
 * certainly had no effect. Results are the JSON documents listed in {@code docs/reference/cli.md}. Failures throw
 * {@link HttpCallException}.
 *
 * <p>A membership change can be repeated after any failure: see {@link io.balsa.raft.MembershipAdmin#ensure}.
 */
public final class AdminClient {

    private static final String MEMBERS = "/admin/members";
    private static final String FEATURES = "/admin/features";
    private static final String SNAPSHOT = "/admin/snapshot";
    private static final String EXPORT = "/admin/snapshot/export";

    private final ClusterHttpClient http;
    private final int group;
    private final OptionalLong expectedIndex;

    /** Observes a download, on the thread that started it. */
    @FunctionalInterface
    public interface Progress {

        /** Reports the bytes received so far. The total is 0 while it is unknown. */
        void transferred(long bytes, long totalBytes);
    }

    private AdminClient(ClusterHttpClient http, int group, OptionalLong expectedIndex) {
        this.http = http;
        this.group = group;
        this.expectedIndex = expectedIndex;
    }

    /** A builder, which needs at least {@link Builder#servers}. */
    public static Builder builder() {
        return new Builder();
    }

    /** The underlying client, for a service's own routes on the same servers. */
    public ClusterHttpClient http() {
        return http;
    }

    /** A client for another group, with the same servers, credentials and connections. */
    public AdminClient group(int id) {
        return new AdminClient(http, checkGroup(id), OptionalLong.empty());
    }

    private static int checkGroup(int id) {
        if (id < 0) {
            throw new IllegalArgumentException("the group must not be negative: " + id);
        }
        return id;
    }

    /** A client for the multi-group host at this client address. */
    public HostClient host(URI server) {
        return new HostClient(http, ServerUrls.parse(server.toString()));
    }

    /**
     * Searches the servers and their peers for hosts with a replica of this group.
     *
     * @return their client addresses; empty if no multi-group host responds
     * @throws HttpCallException with status 404 if hosts respond but none has a replica, or 410 if it was deleted
     */
    public List<URI> findHosts() {
        return new ReplicaSearch(http, group).run();
    }

    /** A server's role, term, log positions and performance. */
    public JsonNode status(URI server) {
        return ask(server, "GET", "/stats");
    }

    /** A server's problems and the state of its links. */
    public JsonNode health(URI server) {
        return ask(server, "GET", "/health");
    }

    /** The membership as a server knows it. Only the leader reports replication progress. */
    public JsonNode members(URI server) {
        return ask(server, "GET", MEMBERS);
    }

    /** A view whose membership changes are refused unless the membership still has this {@code index}. */
    public AdminClient onlyIfAt(long index) {
        return new AdminClient(http, group, OptionalLong.of(index));
    }

    /** Adds a joining node, waits until it has caught up and promotes it. Like all changes, returns the new membership. */
    public JsonNode addVoter(long id, String peerAddress) {
        return change("POST", "", Map.of("id", id, "address", peerAddress, "voter", true));
    }

    /** Adds a joining node as a learner. */
    public JsonNode addLearner(long id, String peerAddress) {
        return change("POST", "", Map.of("id", id, "address", peerAddress, "voter", false));
    }

    /** Atomically replaces a member with a joining node, once that has caught up. */
    public JsonNode replace(long oldId, long id, String peerAddress) {
        return change("POST", "", Map.of("id", id, "address", peerAddress, "replace", oldId));
    }

    /** Removes a member. */
    public JsonNode remove(long id) {
        return change("DELETE", "/" + id, Map.of());
    }

    /** Promotes a caught-up learner to voter. */
    public JsonNode promote(long id) {
        return change("POST", "/" + id + "/promote", Map.of());
    }

    /** Demotes a voter to learner. */
    public JsonNode demote(long id) {
        return change("POST", "/" + id + "/demote", Map.of());
    }

    /** Changes a member's peer address. */
    public JsonNode changeAddress(long id, String peerAddress) {
        return change("POST", "/" + id + "/address", Map.of("address", peerAddress));
    }

    /** Changes a member's election priority, 0 to 100. */
    public JsonNode changePriority(long id, int priority) {
        return change("POST", "/" + id + "/priority", Map.of("priority", priority));
    }

    /**
     * Pauses the membership policy of a self-managed cluster; see {@link io.balsa.raft.MembershipAdmin#pausePolicy}. It can be
     * repeated. Fails with status 409 if the server is not self-managed.
     */
    public JsonNode pausePolicy() {
        return askLeader("POST", "/admin/policy/pause", Map.of());
    }

    /** Resumes the membership policy. It can be repeated, and fails like {@link #pausePolicy}. */
    public JsonNode resumePolicy() {
        return askLeader("POST", "/admin/policy/resume", Map.of());
    }

    /** Transfers leadership to a voter that the leader chooses, and returns its {@code leaderId}. */
    public JsonNode transferLeadership() {
        return askLeader("POST", "/admin/transfer", Map.of());
    }

    /** Transfers leadership to this voter. */
    public JsonNode transferLeadership(long id) {
        return askLeader("POST", "/admin/transfer", Map.of("target", id));
    }

    /** The active feature levels and what each member supports, from any member. */
    public JsonNode features() {
        return askLeader("GET", FEATURES, Map.of());
    }

    /**
     * Raises the feature levels, which cannot be undone.
     *
     * @param library empty for the latest level that the leader knows
     * @param application empty to keep the active level
     */
    public JsonNode activate(OptionalInt library, OptionalInt application) {
        Map<String, Integer> levels = new LinkedHashMap<>();
        library.ifPresent(level -> levels.put("library", level));
        application.ifPresent(level -> levels.put("application", level));
        return askLeader("POST", FEATURES, levels);
    }

    /**
     * Ends the report of a difference between replicas; see {@link io.balsa.raft.FeatureAdmin#acceptDivergence}. It can be
     * repeated. Fails with status 409 below library level 5.
     */
    public JsonNode acceptDivergence() {
        return askLeader("POST", "/admin/divergence/accept", Map.of());
    }

    /**
     * Fails the entry at which the group waits for a verdict, although an earlier leader may have acknowledged it. It can be repeated.
     * Fails with status 409 if the group does not wait there, or runs below library level 8.
     *
     * @param force whether to fail it even if a node is known to have applied it, which loses its writes
     */
    public JsonNode skip(long index, boolean force) {
        return askLeader("POST", "/admin/skip", Map.of("index", index, "force", force));
    }

    /** Takes a snapshot on this server. */
    public JsonNode snapshot(URI server) {
        return ask(server, "POST", SNAPSHOT);
    }

    /**
     * Downloads a snapshot to a new file, which appears only once it is complete, verified and synced.
     *
     * @param policy {@code LOCAL} needs no quorum but may miss acknowledged writes, even those in this server's log: the file
     *     lacks the entries from the result's index, exclusive, to the {@code lastIndex} of {@link #status}. Any other policy
     *     includes all acknowledged writes.
     */
    public SnapshotInfo backup(URI server, Path file, ReadPolicy policy, Progress progress) {
        if (Files.exists(file)) {
            throw new HttpCallException(Outcome.NOT_APPLIED, "the file " + file + " already exists");
        }
        try (BackupFile backup = new BackupFile(file)) {
            export(server, backup.partial(), policy, progress).requireSuccess();
            SnapshotInfo info = backup.publish();
            long bytes = Files.size(file);
            progress.transferred(bytes, bytes);
            return info;
        } catch (IOException e) {
            HttpCallException failure = new HttpCallException(
                    Outcome.NOT_APPLIED, "cannot back up " + server + " to " + file + ": " + e.getMessage());
            failure.initCause(e);
            throw failure;
        }
    }

    /**
     * Reads the committed entries after this position from a full replica. Fails with status 404 if it has no admin routes. The timeout
     * limits each stall, not the transfer.
     */
    public LogPage log(URI server, LogPosition after) {
        return log(server, after, OptionalInt.empty());
    }

    /**
     * Like {@link #log(URI, LogPosition)}, but the server sends no entries that follow a different one.
     *
     * @param checksum that of the entry at the position, as an {@code EntryRun} of its own
     */
    public LogPage log(URI server, LogPosition after, OptionalInt checksum) {
        Map<String, String> headers = checksum.isPresent()
                ? Map.of(LogPage.CHECKSUM_HEADER, HexFormat.of().toHexDigits(checksum.getAsInt()))
                : Map.of();
        String path = inGroup("/admin/log?after=" + after.index() + "&term=" + after.term());
        byte[] body = http.fetch(server, path, headers).requireSuccess().body();
        try {
            return LogPage.decode(body);
        } catch (IllegalArgumentException e) {
            throw new HttpCallException(Outcome.NOT_APPLIED, server + " sent " + e.getMessage());
        }
    }

    private HttpAnswer export(URI server, Path file, ReadPolicy policy, Progress progress) throws IOException {
        boolean local = policy == ReadPolicy.LOCAL;
        if (local) {
            snapshotUnlessUpToDate(server);
        }
        String query = "?consistency=" + (local ? "local" : "linearizable");
        return http.download(server, inGroup(EXPORT + query), file, progress);
    }

    private void snapshotUnlessUpToDate(URI server) {
        HttpAnswer taken = http.sendTo(server, "POST", inGroup(SNAPSHOT));
        if (!taken.field("reason").equals(ChangeRefusal.NOTHING_TO_SNAPSHOT.name())) {
            taken.requireSuccess();
        }
    }

    /**
     * Starts a job that hashes a server's contents at a log index, or reports its {@code state}. Repeat the call while that is
     * {@code waiting} or {@code hashing}: a job that is not polled for 30 seconds ends. Another index restarts the job.
     *
     * @param job a unique name of up to 64 letters, digits and hyphens
     */
    public JsonNode digest(URI server, String job, long index) {
        return http.sendTo(server, "POST", digestPath(job), StrictJson.write(Map.of("index", index)))
                .requireSuccess()
                .json();
    }

    /** Ends a job of {@link #digest}, if the server has it. */
    public void cancelDigest(URI server, String job) {
        http.sendTo(server, "DELETE", digestPath(job)).requireSuccess();
    }

    private String digestPath(String job) {
        return inGroup("/admin/digest?job=" + URLEncoder.encode(job, StandardCharsets.UTF_8));
    }

    private JsonNode change(String method, String path, Map<String, ?> body) {
        String query = expectedIndex.isPresent() ? "?ifIndex=" + expectedIndex.getAsLong() : "";
        return askLeader(method, MEMBERS + path + query, body);
    }

    private JsonNode askLeader(String method, String path, Map<String, ?> body) {
        byte[] json = body.isEmpty() ? new byte[0] : StrictJson.write(body);
        HttpAnswer answer = http.sendLongRunning(method, inGroup(path), json);
        List<URI> hosts = answer.status() == 404 || answer.status() == 410 ? findHosts() : List.of();
        if (!hosts.isEmpty()) {
            answer = http.withServers(hosts).sendLongRunning(method, inGroup(path), json);
        }
        return answer.requireSuccess().json();
    }

    private JsonNode ask(URI server, String method, String path) {
        return http.sendTo(server, method, inGroup(path)).requireSuccess().json();
    }

    private String inGroup(String path) {
        return group == 0 ? path : path + (path.contains("?") ? "&" : "?") + "group=" + group;
    }

    /** Configures an {@link AdminClient}. Invalid values throw IllegalArgumentException. */
    public static final class Builder {

        private List<URI> servers = List.of();
        private String cluster = "";
        private int group;
        private Duration timeout = Duration.ofMinutes(6);
        private Optional<String> token = Optional.empty();
        private Optional<SSLContext> tls = Optional.empty();
        private boolean plaintext;

        private Builder() {
            LibraryVersions.requireSame(Builder.class);
        }

        /** The client addresses of one or more servers. */
        public Builder servers(List<URI> addresses) {
            servers = addresses.stream()
                    .map(address -> ServerUrls.parse(address.toString()))
                    .toList();
            return this;
        }

        /** The cluster's name. If it is set, servers of other clusters refuse requests for a group's {@code /admin} routes. */
        public Builder cluster(String name) {
            cluster = Objects.requireNonNull(name, "name");
            return this;
        }

        /** The Raft group; 0 by default. */
        public Builder group(int id) {
            group = checkGroup(id);
            return this;
        }

        /** The limit for a call, or for a stall in a backup. The default of six minutes lets a new member catch up. */
        public Builder timeout(Duration limit) {
            if (limit.isZero() || limit.isNegative()) {
                throw new IllegalArgumentException("the timeout must be positive");
            }
            timeout = limit;
            return this;
        }

        /** A bearer token. It is sent only over TLS or to loopback, unless {@link #plaintext} is set. */
        public Builder token(String value) {
            String word = value.stripTrailing(); // a token that was read from a file ends in a newline
            Placeholder.refuseAsToken(word);
            if (!word.matches("[!-~]+")) {
                throw new IllegalArgumentException("a token must be one word of printable ASCII characters");
            }
            token = Optional.of(word);
            return this;
        }

        /** The trusted CAs and any client certificate for {@code https} addresses; the JVM's by default. */
        public Builder tls(SSLContext context) {
            tls = Optional.of(context);
            return this;
        }

        /** Allows sending the token unencrypted to other machines. */
        public Builder plaintext() {
            plaintext = true;
            return this;
        }

        /** Creates the client, without connecting. */
        public AdminClient build() {
            if (servers.isEmpty()) {
                throw new IllegalArgumentException("an admin client needs at least one server");
            }
            return new AdminClient(
                    new ClusterHttpClient(servers, cluster, timeout, token, tls, plaintext),
                    group,
                    OptionalLong.empty());
        }
    }
}
