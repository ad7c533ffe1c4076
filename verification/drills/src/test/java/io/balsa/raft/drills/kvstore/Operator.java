package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Outcome;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.remote.admin.HttpAnswer;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/**
 * Administers a cluster of real processes. It retries a request after a temporary refusal, and a membership change
 * after an unknown outcome.
 */
final class Operator {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Set<String> LATER =
            Set.of("NOT_READY", "CHANGE_IN_PROGRESS", "TRANSFER_IN_PROGRESS", "LAGS", "SNAPSHOT_IN_PROGRESS");
    private static final String MEMBERS = "/admin/members";

    private final LocalCluster cluster;

    Operator(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a joining server, and adds it as a voter. */
    void startAndAdd(long id) throws IOException {
        startJoining(id);
        add(id, Map.of());
    }

    /** Starts a joining server, and adds it as a learner. */
    void startAndAddLearner(long id) throws IOException {
        startJoining(id);
        addLearner(id);
    }

    void addLearner(long id) {
        add(id, Map.of("voter", false));
    }

    /** Starts a joining server, which replaces another member. */
    void startAndReplace(long oldId, long id) throws IOException {
        startJoining(id);
        add(id, Map.of("replace", oldId));
    }

    private void startJoining(long id) throws IOException {
        cluster.startJoining(id);
        cluster.awaitUp(id);
    }

    private void add(long id, Map<String, Object> options) {
        Map<String, Object> body = new LinkedHashMap<>(options);
        body.putAll(Map.of("id", id, "address", cluster.raftAddress(id).toString()));
        done("POST", MEMBERS, body);
    }

    void remove(long id) {
        done("DELETE", MEMBERS + "/" + id, Map.of());
    }

    void prioritize(long id, int priority) {
        done("POST", MEMBERS + "/" + id + "/priority", Map.of("priority", priority));
    }

    /** Transfers leadership to this server. */
    void transfer(long id) {
        JsonNode answer = done("POST", "/admin/transfer", Map.of("target", id));
        assertThat(answer.path("leaderId").asLong()).isEqualTo(id);
    }

    /** Retries a request until it succeeds. A permanent refusal fails the test. */
    JsonNode done(String method, String path, Map<String, Object> body) {
        AtomicReference<String> last = new AtomicReference<>("");
        List<JsonNode> result = new ArrayList<>();
        LocalCluster.await(PATIENCE, () -> {
            long leader = awaitLeader();
            KvClient client = new KvClient(List.of(cluster.client(leader)), PATIENCE, KvClient.UnknownOutcome.FAIL);
            byte[] bytes = body.isEmpty() ? new byte[0] : StrictJson.write(body);
            HttpAnswer answer;
            try {
                answer = client.admin().http().sendLongRunning(method, path, bytes);
            } catch (HttpCallException e) {
                if (e.outcome() != Outcome.UNKNOWN || !path.startsWith(MEMBERS)) {
                    throw e;
                }
                last.set(e.getMessage());
                return false; // membership changes are idempotent
            }
            JsonNode json = answer.json();
            last.set(answer.status() + " " + json);
            if (answer.status() == 200) {
                result.add(json);
                return true;
            }
            return !LATER.contains(json.path("reason").asString(""));
        });
        assertThat(result)
                .as("%s %s %s was answered %s", method, path, body, last.get())
                .hasSize(1);
        return result.get(0);
    }

    long awaitLeader() {
        return awaitLeaderOtherThan(0);
    }

    long awaitLeaderOtherThan(long former) {
        AtomicLong leader = new AtomicLong();
        boolean led = LocalCluster.await(PATIENCE, () -> {
            leader.set(cluster.leader());
            return leader.get() != 0 && leader.get() != former;
        });
        assertThat(led).as("some server other than %d leads", former).isTrue();
        return leader.get();
    }

    /** Returns the voters' ids according to this server. */
    Set<Long> voters(long server) {
        Set<Long> voters = new java.util.TreeSet<>();
        for (JsonNode member : membersAt(server)) {
            if (member.path("voter").asBoolean(false)) {
                voters.add(member.path("id").asLong());
            }
        }
        return voters;
    }

    /** Returns this server's report on a member. */
    Optional<JsonNode> memberAt(long server, long id) {
        return StreamSupport.stream(membersAt(server).spliterator(), false)
                .filter(member -> member.path("id").asLong() == id)
                .findFirst();
    }

    private JsonNode membersAt(long server) {
        KvClient client =
                new KvClient(List.of(cluster.client(server)), Duration.ofSeconds(5), KvClient.UnknownOutcome.FAIL);
        return client.admin().members(cluster.client(server)).path("members");
    }

    /** Returns a number from a server's status, or -1 if the server does not reply. */
    long stat(long id, String name) {
        try {
            return cluster.stats(id).path(name).asLong(-1);
        } catch (HttpCallException e) {
            return -1;
        }
    }

    /** Waits until this server has applied everything that any server has committed so far. */
    void awaitCaughtUp(long id) {
        long committed = cluster.allStats().values().stream()
                .mapToLong(stats -> stats.path("commitIndex").asLong(0))
                .max()
                .orElse(0);
        assertThat(LocalCluster.await(PATIENCE, () -> stat(id, "appliedIndex") >= committed))
                .as("server %d catches up with index %d", id, committed)
                .isTrue();
    }

    /** Checks that each of these servers has every acknowledged value, by linearizable reads and by local reads. */
    void assertNothingMissing(Iterable<Long> servers, Map<String, String> acknowledged) {
        for (long id : servers) {
            assertThat(ReadBack.missing(cluster.client(id), acknowledged, ReadPolicy.LINEARIZABLE))
                    .as("missing from server %d, linearizable", id)
                    .isEmpty();
            awaitCaughtUp(id);
            assertThat(ReadBack.missing(cluster.client(id), acknowledged, ReadPolicy.LOCAL))
                    .as("missing from server %d's own copy", id)
                    .isEmpty();
        }
    }
}
