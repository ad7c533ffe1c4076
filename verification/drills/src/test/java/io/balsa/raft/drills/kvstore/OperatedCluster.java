package io.balsa.raft.drills.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Outcome;
import io.balsa.raft.examples.Directories;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.remote.admin.HttpAnswer;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.text.Durations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A {@link LocalCluster} together with its expected membership. Unlike {@link Operator}, it judges a change by the
 * resulting state, so it tolerates elections and lost replies during a request. Not thread-safe.
 */
final class OperatedCluster {

    /** The limit for each wait. */
    static final Duration PATIENCE = Durations.parse(System.getProperty("operations.patience", "60s"));

    private static final String MEMBERS = "/admin/members";
    private static final int LOG_LINES = 20;

    private final LocalCluster processes;
    private KvClient client;
    private final NavigableSet<Long> members = new TreeSet<>();
    private final Set<Long> down = new TreeSet<>();
    private final Set<Long> joined = new TreeSet<>();
    private final List<String> journal = new ArrayList<>();

    /** Operates one member for each slot of the cluster. None has been started. */
    OperatedCluster(LocalCluster processes) {
        this.processes = processes;
        LongStream.rangeClosed(1, processes.clients().size()).forEach(members::add);
        down.addAll(members);
        client = newClient();
    }

    /** The members that should be running. */
    List<Long> running() {
        return members.stream().filter(id -> !down.contains(id)).toList();
    }

    List<URI> clients() {
        return members.stream().map(processes::client).toList();
    }

    long leader() {
        AtomicLong leader = new AtomicLong();
        await("a leader", () -> {
            leader.set(processes.leader());
            return running().contains(leader.get()) ? "" : "no member leads";
        });
        return leader.get();
    }

    void kill(long id) {
        requireAlive(id);
        note("kill " + id);
        down.add(id);
        processes.kill(id);
    }

    /** Sends SIGTERM, and waits for the member to exit. */
    void terminate(long id) {
        requireAlive(id);
        note("terminate " + id);
        down.add(id);
        Process process = processes.process(id);
        process.toHandle().destroy(); // Process.destroy would also close the member's input
        await("node " + id + " to exit", () -> process.isAlive() ? "it is running" : "");
    }

    /** Starts these members. A member that exits is a failure, not a reason to start it again. */
    void start(List<Long> ids) throws IOException {
        for (long id : ids) {
            note("start " + id + " at " + processes.raftAddress(id));
            if (joined.contains(id)) {
                processes.startJoining(id);
            } else {
                processes.start(id);
            }
            down.remove(id);
        }
        ids.forEach(id -> await(
                "node " + id + " to start", () -> view(id).path("id").asLong() == id ? "" : "another node replies"));
    }

    /** Adds a voter that knows only the {@code seed} member. */
    void add(long seed) throws IOException {
        admit(processes.addSlot(), seed, Map.of());
    }

    long replace(long old, long seed) throws IOException {
        members.remove(old);
        long id = admit(processes.addSlot(), seed, Map.of("replace", old));
        retire(old);
        return id;
    }

    void remove(long id) throws IOException {
        members.remove(id);
        change(() -> request("DELETE", MEMBERS + "/" + id, Map.of()));
        retire(id);
    }

    /** Gives a stopped member a new port, without informing the cluster. */
    void move(long id) throws IOException {
        processes.move(id);
    }

    void readdress(long id) {
        change(() -> request("POST", MEMBERS + "/" + id + "/address", Map.of("address", address(id))));
    }

    /** Restarts a member with an empty directory, and waits until it has lost and regained its vote. */
    void wipe(long id, long seed) throws IOException {
        AtomicLong before = new AtomicLong();
        await("a recorded membership", () -> {
            before.set(view(seed).path("index").asLong());
            return before.get() > 0 ? "" : "its index is 0";
        });
        kill(id);
        deleteData(id);
        join(id, seed);
        await(
                "the leader to notice the wipe",
                () -> view(seed).path("index").asLong() > before.get() ? "" : "the membership is unchanged");
        awaitAgreement();
    }

    void transfer(long id) {
        await(
                "node " + id + " to lead",
                () -> processes.leader() == id ? "" : request("POST", "/admin/transfer", Map.of("target", id)));
    }

    /** Waits until all running members report the expected membership at the same index. */
    void awaitAgreement() {
        await("agreement on the members", () -> {
            List<JsonNode> views = running().stream().map(this::view).toList();
            return views.stream()
                    .filter(view -> !isExpected(view)
                            || !view.path("index").equals(views.get(0).path("index")))
                    .map(JsonNode::toString)
                    .collect(Collectors.joining("\n"));
        });
    }

    /** Polls until {@code obstacle} returns an empty string. Fails at once if a member exits. */
    void await(String goal, Supplier<String> obstacle) {
        AtomicReference<String> last = new AtomicReference<>();
        boolean reached = LocalCluster.await(PATIENCE, () -> {
            running().forEach(this::requireAlive);
            last.set(attempt(obstacle));
            return last.get().isEmpty();
        });
        if (!reached) {
            throw new AssertionError("timed out waiting for " + goal + ": " + last.get());
        }
    }

    /** Records a step for {@link #diagnosis}, unless it repeats the previous one. */
    void note(String step) {
        if (journal.isEmpty() || !journal.get(journal.size() - 1).endsWith(" " + step)) {
            journal.add(Instant.now() + " " + step);
        }
    }

    /** The latest steps, and each member's view, health and log tail. */
    String diagnosis() throws IOException {
        StringBuilder out = new StringBuilder(
                "expected members " + members + ", running " + running() + "\nlast steps:" + tail(journal));
        for (long id : members) {
            out.append("\nnode ").append(id).append(" at ").append(address(id));
            if (!down.contains(id)) {
                out.append("\n  members: ").append(attempt(() -> view(id).toString()));
                out.append("\n  health: ").append(attempt(() -> health(id).toString()));
            }
            if (Files.exists(processes.logOf(id))) {
                out.append(tail(new String(Files.readAllBytes(processes.logOf(id)), UTF_8)
                        .lines()
                        .toList()));
            }
        }
        return out.toString();
    }

    private long admit(long id, long seed, Map<String, Long> replacement) throws IOException {
        members.add(id);
        join(id, seed);
        Map<String, Object> body = new TreeMap<>(replacement);
        body.putAll(Map.of("id", id, "address", address(id)));
        change(() -> {
            // An election during catch-up leaves the new member behind as a learner.
            boolean stranded = listed(view(currentLeader()))
                    .anyMatch(member -> member.path("id").asLong() == id
                            && !member.path("voter").asBoolean());
            if (stranded) {
                return request("POST", MEMBERS + "/" + id + "/promote", Map.of());
            }
            String reply = request("POST", MEMBERS, body);
            return reply.contains("ALREADY_A_MEMBER") && !replacement.isEmpty()
                    ? request("DELETE", MEMBERS + "/" + replacement.get("replace"), Map.of())
                    : reply;
        });
        return id;
    }

    private void join(long id, long seed) throws IOException {
        note("join " + id + " with seed " + seed);
        joined.add(id);
        processes.seed(id, List.of(seed));
        start(List.of(id));
    }

    private void change(Supplier<String> request) {
        await("the membership change", () -> isExpected(view(currentLeader())) ? "" : request.get());
        awaitAgreement();
    }

    /** The node that leads now, which may be one that is about to be removed. */
    private long currentLeader() {
        long leader = processes.leader();
        if (leader == 0) {
            throw new HttpCallException(Outcome.NOT_APPLIED, "no node leads");
        }
        return leader;
    }

    private String request(String method, String path, Map<String, Object> body) {
        client.beginWith(processes.client(currentLeader()));
        String outcome = method + " " + path + " " + body + ": "
                + attempt(() -> {
                    HttpAnswer answer = client.admin()
                            .http()
                            .sendLongRunning(method, path, body.isEmpty() ? new byte[0] : StrictJson.write(body));
                    String reply = new String(answer.body(), UTF_8);
                    assertThat(answer.status())
                            .as("%s %s: %s", method, path, reply)
                            .isIn(200, 409);
                    return answer.status() == 200 ? "done" : reply;
                });
        note(outcome);
        return outcome;
    }

    private boolean isExpected(JsonNode view) {
        List<JsonNode> listed = listed(view).toList();
        return !view.path("joint").asBoolean()
                && listed.size() == members.size()
                && listed.stream().allMatch(this::isExpectedVoter);
    }

    private boolean isExpectedVoter(JsonNode member) {
        long id = member.path("id").asLong();
        return members.contains(id)
                && member.path("voter").asBoolean()
                && member.path("address").asString().equals(address(id))
                && (down.contains(id) || member.path("standing").asString().equals("active"));
    }

    static Stream<JsonNode> listed(JsonNode view) {
        return view.path("members")
                .valueStream()
                .filter(member -> !member.path("standing").asString().equals("left"));
    }

    JsonNode view(long id) {
        return client.admin().members(processes.client(id));
    }

    JsonNode health(long id) {
        return client.admin().health(processes.client(id));
    }

    private String address(long id) {
        return processes.raftAddress(id).toString();
    }

    private void requireAlive(long id) {
        Process process = processes.process(id);
        if (!process.isAlive()) {
            throw new AssertionError(
                    "node " + id + " exited with " + process.exitValue() + "; see " + processes.logOf(id));
        }
    }

    private void retire(long id) throws IOException {
        kill(id);
        deleteData(id);
        client = newClient();
    }

    private KvClient newClient() {
        return new KvClient(clients(), Duration.ofSeconds(10), KvClient.UnknownOutcome.FAIL);
    }

    void deleteData(long id) throws IOException {
        note("delete the directory of " + id);
        Directories.delete(processes.dataOf(id));
    }

    private static String attempt(Supplier<String> call) {
        try {
            return call.get();
        } catch (HttpCallException e) {
            return e.getMessage();
        }
    }

    private static String tail(List<String> lines) {
        return "\n  " + String.join("\n  ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }
}
