package io.balsa.raft.drills.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.RegisterModel;
import io.balsa.raft.testkit.linearizability.RegisterModel.Cas;
import io.balsa.raft.testkit.linearizability.RegisterModel.Done;
import io.balsa.raft.testkit.linearizability.RegisterModel.Get;
import io.balsa.raft.testkit.linearizability.RegisterModel.Input;
import io.balsa.raft.testkit.linearizability.RegisterModel.Output;
import io.balsa.raft.testkit.linearizability.RegisterModel.Put;
import io.balsa.raft.testkit.linearizability.RegisterModel.Swapped;
import io.balsa.raft.testkit.linearizability.RegisterModel.Value;
import io.balsa.raft.testkit.linearizability.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends random requests for the active groups to all hosts, faulty ones included, and records the history. Each group moves on to
 * new keys, so that later writes do not hide a lost one. Thread-safe; it never calls a host while it holds its lock.
 */
final class GroupLoad {

    private static final int MAX_PENDING = 200;
    private static final int REQUESTS_PER_KEY = 12;
    private static final long CHECKER_STEPS = 1_000_000;

    private final List<HostProcess> hosts;
    private final Random random;
    private final History<Input, Output> history = new History<>();
    private final Map<String, Optional<String>> lastSeen = new TreeMap<>();
    private final int[] requestsByGroup = new int[RegisterHost.GROUPS];
    private final Set<Integer> awaited = new TreeSet<>();
    private final List<String> errors = new ArrayList<>();
    private List<Integer> active = List.of();
    private long requests;
    private long lastId;
    private long activatedId;
    private long commits;
    private long reads;
    private long unknown;
    private String lastRefusal = "none";

    GroupLoad(List<HostProcess> hosts, long seed) {
        this.hosts = hosts;
        random = new Random(seed);
    }

    /** Sends requests only to these groups, and leaves the others idle. */
    synchronized void activate(List<Integer> groups) {
        active = groups;
        activatedId = lastId;
        awaited.clear();
        awaited.addAll(groups);
    }

    /** Whether every active group has committed a write that was sent after {@link #activate}. */
    synchronized boolean allCommitted() {
        return awaited.isEmpty();
    }

    synchronized long committedBytes() {
        return commits * RegisterHost.COMMAND_BYTES;
    }

    synchronized void assertNoErrors() {
        assertThat(errors).as("unexpected replies").isEmpty();
    }

    /** Sends two concurrent requests for one group. */
    void step() {
        for (Input input : nextInputs()) {
            HostProcess host = hosts.get(random.nextInt(hosts.size()));
            if (host.pending() < MAX_PENDING) {
                var _ = send(host, input);
            }
        }
    }

    private synchronized List<Input> nextInputs() {
        List<Integer> groups = awaited.isEmpty() || random.nextBoolean() ? active : List.copyOf(awaited);
        int group = groups.get(random.nextInt(groups.size()));
        return List.of(nextInput(group), nextInput(group));
    }

    private Input nextInput(int group) {
        int number = requestsByGroup[group]++;
        String key = group + "/" + number / REQUESTS_PER_KEY;
        Optional<String> seen = lastSeen.computeIfAbsent(key, absent -> Optional.empty());
        return switch (random.nextInt(3)) {
            case 0 -> new Put(key, "v" + number);
            case 1 -> new Cas(key, seen, Optional.of("v" + number));
            default -> new Get(key);
        };
    }

    /** Completes with whether the request succeeded. */
    private CompletableFuture<Boolean> send(HostProcess host, Input input) {
        long id = invoked(host, input);
        return host.send(encode(input)).thenApply(reply -> replied(id, input, reply));
    }

    private static String encode(Input input) {
        if (input instanceof Cas cas) {
            return String.join(
                    " ",
                    "cas",
                    cas.key(),
                    cas.value().orElseThrow(),
                    cas.expected().orElse(RegisterHost.ABSENT));
        }
        return input instanceof Put put ? "put " + put.key() + " " + put.value() : "get " + input.key();
    }

    private synchronized long invoked(HostProcess host, Input input) {
        requests++;
        lastId = history.invoke("request " + requests + " at " + host, input, System.nanoTime());
        return lastId;
    }

    private synchronized boolean replied(long id, Input input, String reply) {
        if (reply.startsWith(RegisterHost.ERROR)) {
            errors.add(input + ": " + reply);
            return false;
        }
        if (reply.startsWith(RegisterHost.NOT_APPLIED) || reply.startsWith(RegisterHost.UNKNOWN)) {
            lastRefusal = input + ": " + reply;
            if (input instanceof Get || reply.startsWith(RegisterHost.NOT_APPLIED)) {
                history.failed(id);
            } else {
                unknown++;
                history.unknown(id);
            }
            return false;
        }
        if (input instanceof Get) {
            reads++;
            Optional<String> value = Optional.of(reply).filter(text -> !text.equals(RegisterHost.ABSENT));
            lastSeen.put(input.key(), value);
            history.complete(id, new Value(value), System.nanoTime());
        } else {
            commits++;
            history.complete(
                    id,
                    input instanceof Put ? new Done() : new Swapped(Boolean.parseBoolean(reply)),
                    System.nanoTime());
            if (id > activatedId) {
                awaited.remove(RegisterHost.groupOf(input.key()));
            }
        }
        return true;
    }

    /** Reads every key at every host. Call it after the last {@link #step}. */
    void readEverything() {
        for (String key : keys()) {
            for (HostProcess host : hosts) {
                boolean read = LocalCluster.await(
                        ManyGroupsIT.PATIENCE,
                        () -> send(host, new Get(key))
                                .completeOnTimeout(false, ManyGroupsIT.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                                .join());
                assertThat(read).as("%s reads %s", host, key).isTrue();
            }
        }
    }

    private synchronized List<String> keys() {
        return List.copyOf(lastSeen.keySet());
    }

    synchronized void assertLinearizable() {
        Verdict verdict = LinearizabilityChecker.check(history, new RegisterModel(), CHECKER_STEPS);
        assertThat(verdict).withFailMessage(verdict::explanation).isInstanceOf(Verdict.Linearizable.class);
    }

    synchronized void writeHistory(Path file) throws IOException {
        Files.write(file, history.operations().stream().map(Object::toString).toList());
    }

    synchronized String diagnosis() {
        return this + "; groups without a commit: " + awaited + "; last refusal: " + lastRefusal;
    }

    @Override
    public synchronized String toString() {
        return "%d requests, %d reads, %d commits (%d MiB), %d unknown outcomes"
                .formatted(requests, reads, commits, committedBytes() >> 20, unknown);
    }
}
