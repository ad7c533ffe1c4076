package io.balsa.raft.drills.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Outcome;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.remote.admin.HttpCallException;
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
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Concurrent clients that put, get and compare-and-set, and record a history for the linearizability checker. They share
 * a sliding window of keys: each key's history stays short, and a lost write is not hidden by later overwrites.
 */
final class RecordedLoad implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final int REQUESTS_PER_KEY = 16;
    private static final long CHECKER_STEPS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Targets(List<URI> servers, KvClient client) {}

    private final String prefix;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CLIENTS);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile Targets targets;

    // Guarded by this.
    private final History<Input, Output> history = new History<>();
    private final Map<String, Optional<String>> lastSeen = new TreeMap<>();
    private final Set<String> uncertainKeys = new TreeSet<>();
    private long requests;
    private long acknowledged;
    private String lastError = "none";

    RecordedLoad(String prefix, List<URI> servers, Random seeds) {
        this.prefix = prefix;
        target(servers);
        for (int i = 1; i <= CLIENTS; i++) {
            String name = "client-" + i;
            Random random = new Random(seeds.nextLong());
            var _ = threads.scheduleWithFixedDelay(() -> step(name, random), 0, 20, TimeUnit.MILLISECONDS);
        }
    }

    /** Spreads further requests over these servers. */
    void target(List<URI> servers) {
        if (targets == null || !targets.servers().equals(servers)) {
            targets = new Targets(servers, new KvClient(servers, TIMEOUT, KvClient.UnknownOutcome.FAIL));
        }
    }

    /** The number of acknowledged puts. Throws if a client got a reply that the API does not allow. */
    synchronized long acknowledged() {
        if (failure.get() != null) {
            throw new AssertionError("a client failed: " + failure.get(), failure.get());
        }
        return acknowledged;
    }

    /**
     * Stops the clients, reads every key from every server and checks the history.
     *
     * @return the final values, except those that a write with an unknown outcome may still change
     */
    Map<String, String> verify(Duration patience) {
        close();
        assertThat(acknowledged()).isPositive();
        for (URI server : targets.servers()) {
            KvClient client = new KvClient(List.of(server), patience, KvClient.UnknownOutcome.FAIL);
            for (String key : List.copyOf(lastSeen.keySet())) {
                Input read = new Get(key);
                long id = invoked("final read at " + server, read);
                completed(id, read, send(client, read));
            }
        }
        Verdict verdict = LinearizabilityChecker.check(history, new RegisterModel(), CHECKER_STEPS);
        assertThat(verdict).withFailMessage(verdict::explanation).isInstanceOf(Verdict.Linearizable.class);
        Map<String, String> values = new TreeMap<>();
        lastSeen.forEach((key, value) -> value.ifPresent(text -> values.put(key, text)));
        values.keySet().removeAll(uncertainKeys);
        return values;
    }

    synchronized void writeHistory(Path file) throws IOException {
        Files.write(file, history.operations().stream().map(Object::toString).toList());
    }

    private void step(String name, Random random) {
        try {
            request(name, random);
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
        }
    }

    private void request(String name, Random random) {
        Targets now = targets;
        now.client().beginWith(now.servers().get(random.nextInt(now.servers().size())));
        Input input = nextInput(random);
        long id = invoked(name, input);
        try {
            completed(id, input, send(now.client(), input));
        } catch (HttpCallException e) {
            if (e.status() != 0) {
                throw new AssertionError(input + ": " + e.getMessage(), e);
            }
            failed(id, input, e);
        }
    }

    private synchronized Input nextInput(Random random) {
        long number = ++requests;
        String key = prefix + (number / REQUESTS_PER_KEY + random.nextInt(2));
        Optional<String> seen = lastSeen.computeIfAbsent(key, absent -> Optional.empty());
        return switch (random.nextInt(3)) {
            case 0 -> new Put(key, "v" + number);
            case 1 -> new Cas(key, seen, Optional.of("v" + number));
            default -> new Get(key);
        };
    }

    private static Output send(KvClient client, Input input) {
        if (input instanceof Put put) {
            client.put(put.key(), put.value().getBytes(UTF_8));
            return new Done();
        }
        if (input instanceof Cas cas) {
            return new Swapped(client.compareAndSet(
                            cas.key(), cas.expected().orElse(null), cas.value().orElseThrow())
                    .isEmpty());
        }
        return new Value(client.get(input.key()).map(bytes -> new String(bytes, UTF_8)));
    }

    private synchronized long invoked(String name, Input input) {
        return history.invoke(name, input, System.nanoTime());
    }

    private synchronized void completed(long id, Input input, Output output) {
        history.complete(id, output, System.nanoTime());
        if (input instanceof Put put) {
            acknowledged++;
            lastSeen.put(put.key(), Optional.of(put.value()));
        } else if (output instanceof Value read) {
            lastSeen.put(input.key(), read.value());
        }
    }

    private synchronized void failed(long id, Input input, HttpCallException error) {
        lastError = error.getMessage();
        if (input instanceof Get || error.outcome() == Outcome.NOT_APPLIED) {
            history.failed(id);
        } else {
            history.unknown(id);
            uncertainKeys.add(input.key());
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        assertThat(LocalCluster.await(Duration.ofMinutes(1), threads::isTerminated))
                .as("the clients stop")
                .isTrue();
    }

    @Override
    public synchronized String toString() {
        return "%s requests, %d acknowledged puts, %d keys with unknown outcomes; last error: %s"
                .formatted(requests, acknowledged, uncertainKeys.size(), lastError);
    }
}
