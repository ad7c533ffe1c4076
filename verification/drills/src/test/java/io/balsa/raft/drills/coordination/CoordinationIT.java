package io.balsa.raft.drills.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills, pauses and partitions three servers and three clients, which all compete for one lock. It runs each scenario once, in
 * random order. {@code -Dcoordination.duration=15m} repeats them for that long.
 *
 * <p>{@code -Dcoordination.seed=N} fixes the order of the scenarios, but not the timing. A failed run keeps its logs and data.
 */
@Tag("soak")
@DisplayName("CoordinationIT: A lock and a registry on real processes")
class CoordinationIT {

    private static final long SEED = Numbers.parseLong(System.getProperty("coordination.seed", "1"));
    private static final Duration DURATION = Durations.parse(System.getProperty("coordination.duration", "0"));
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int HANDOVERS_BETWEEN_FAULTS = 20;
    private static final int BULK_KEYS = 50;
    private static final int BULK_VALUE_BYTES = 20_000;

    // The minimum coverage for each full six minutes of a run, or for a whole shorter run.
    private static final int MIN_RUNS_OF_A_SCENARIO = 1;
    private static final int MIN_HANDOVERS = 500;
    private static final int MIN_FENCED_PAUSES = 1;

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION
    }

    private enum Target {
        /** A client that holds the lock, until its lease has expired. */
        CLIENT,
        /** A follower that holds the lock. */
        FOLLOWER,
        /** The leader, while the lock is changing hands. */
        LEADER,
        /** A client that holds the lock and then the leader, so that another leader has to expire the lease. */
        CLIENT_AND_LEADER,
        /** A client that holds the lock, for a random part of its lease, so that a renewal races with the expiry. */
        CLIENT_BRIEFLY,
        /** All servers, while a client that holds the lock is killed. */
        ALL_SERVERS,
        /** All servers, for two times to live, so that every process loses its lease. */
        OUTAGE
    }

    private record Scenario(Fault fault, Target target) {
        @Override
        public String toString() {
            return fault + " " + target;
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Random random = new Random(SEED);
    private final FencedResource resource = new FencedResource();
    private final Map<String, Integer> runs = new TreeMap<>();
    private final long startNanos = System.nanoTime();
    private ContendedCluster cluster;
    private RaftClient client;
    private Coordinator observer;
    private CompletableFuture<Void> watch;
    private volatile List<String> keys = List.of();
    private volatile long oldestRevision;
    private int deaths;
    private int fencedPauses;

    @BeforeEach
    void start() throws IOException {
        cluster = new ContendedCluster(directory, resource);
        client = RaftClient.builder()
                .cluster(Contender.CLUSTER)
                .seeds(cluster.endpoints())
                .build();
        observer = Coordinator.builder().timeout(PATIENCE).build(client.group(0));
        cluster.start();
        watch = observer.watch(Contender.KEYS, list -> {
            keys = list.stream().map(KeyValue::key).toList();
            oldestRevision = list.stream().mapToLong(KeyValue::revision).min().orElse(0);
        });
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        cluster.stop();
        observer.close();
        client.close();
    }

    @Test
    @DisplayName("never have two valid holds, fence former holders, and delete the keys of dead processes")
    void stayCorrectUnderFaults() throws IOException, InterruptedException {
        List<Scenario> round = new ArrayList<>();
        try {
            settle();
            while (runs.size() < scenarios().size() || System.nanoTime() - startNanos < DURATION.toNanos()) {
                if (round.isEmpty()) {
                    round.addAll(scenarios());
                    Collections.shuffle(round, random);
                }
                run(round.remove(0));
            }
            listInABurst();
            assertEnoughHappened();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "-Dcoordination.seed=%d: %s%nkeys: %s%nlogs and data: %s"
                            .formatted(SEED, e.getMessage(), keys, directory),
                    e);
        }
    }

    private static List<Scenario> scenarios() {
        List<Scenario> all = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            for (Target target : Target.values()) {
                all.add(new Scenario(fault, target));
            }
        }
        return all;
    }

    private void run(Scenario scenario) throws IOException, InterruptedException {
        note(scenario.toString());
        Fault fault = scenario.fault();
        ContenderProcess someClient = anyOf(cluster.clients());
        switch (scenario.target()) {
            case CLIENT -> outlastLeases(fault, List.of(holding(someClient)));
            case FOLLOWER -> {
                List<ContenderProcess> followers = new ArrayList<>(cluster.servers());
                followers.remove(cluster.leader());
                outlastLeases(fault, List.of(holding(anyOf(followers))));
            }
            case LEADER -> outlastLeases(fault, List.of(cluster.leader()));
            case CLIENT_AND_LEADER -> outlastLeases(fault, List.of(holding(someClient), cluster.leader()));
            case CLIENT_BRIEFLY -> interrupt(fault, List.of(holding(someClient)));
            case ALL_SERVERS -> {
                inject(Fault.KILL, holding(someClient));
                interrupt(fault, cluster.servers());
                heal(Fault.KILL, someClient);
            }
            case OUTAGE -> stopAllServers(fault);
        }
        cluster.all().forEach(process -> process.keeping(false));
        settle();
        runs.merge(scenario.toString(), 1, Integer::sum);
    }

    /** The outage lasts until a lease of twice the contenders' time to live is lost. */
    private void stopAllServers(Fault fault) throws IOException, InterruptedException {
        long before = observer.put("outage", "").join();
        Lease longer = observer.lease(Contender.LEASE.multipliedBy(2)).join();
        for (ContenderProcess server : cluster.servers()) {
            inject(fault, server);
        }
        await("the longer lease is lost", () -> !longer.isValid());
        for (ContenderProcess server : cluster.servers()) {
            heal(fault, server);
        }
        await("every key from before the outage is replaced", () -> oldestRevision > before);
    }

    /** Every key keeps its revision, so the burst has cost no process its lease. */
    private void listInABurst() {
        for (int i = 0; i < BULK_KEYS; i++) {
            observer.put("bulk/" + i, "x".repeat(BULK_VALUE_BYTES)).join();
        }
        List<KeyValue> before = observer.list(Contender.KEYS).join();

        List<CompletableFuture<Integer>> sizes = Stream.generate(
                        () -> observer.list("bulk/").thenApply(List::size))
                .limit(500)
                .toList();

        assertThat(sizes).map(CompletableFuture::join).containsOnly(BULK_KEYS);
        awaitHandovers();
        assertThat(observer.list(Contender.KEYS).join()).isEqualTo(before);
    }

    /** Returns once the process holds the lock and keeps it. */
    private ContenderProcess holding(ContenderProcess process) {
        process.keeping(true);
        long goal = process.writes() + 3; // the reply to the first write may already have said RELEASE
        await(process + " holds the lock", () -> process.writes() >= goal);
        return process;
    }

    /** Keeps the fault until the victims' keys have expired and the other processes have passed the lock around. */
    private void outlastLeases(Fault fault, List<ContenderProcess> victims) throws IOException, InterruptedException {
        ContenderProcess first = victims.get(0);
        int refusals = resource.refusalsOf(first.pid());
        for (ContenderProcess victim : victims) {
            inject(fault, victim);
        }
        await("the keys of " + victims + " end", () -> victims.stream().allMatch(victim -> keysOf(victim) == 0));
        awaitHandovers();
        long writes = first.writes();
        for (ContenderProcess victim : victims) {
            heal(fault, victim);
        }
        if (fault == Fault.PAUSE) {
            await(first + " writes again", () -> first.writes() > writes);
            fencedPauses += resource.refusalsOf(first.pid()) > refusals ? 1 : 0;
        }
    }

    /**
     * Keeps the fault for between a third of a lease and a whole lease. Ends it earlier if the lock changes hands
     * repeatedly.
     */
    private void interrupt(Fault fault, List<ContenderProcess> victims) throws IOException, InterruptedException {
        for (ContenderProcess victim : victims) {
            inject(fault, victim);
        }
        long goal = resource.handovers() + 2L;
        long leaseMillis = Contender.LEASE.toMillis();
        LocalCluster.await(
                Duration.ofMillis(random.nextLong(leaseMillis / 3, leaseMillis)), () -> resource.handovers() >= goal);
        for (ContenderProcess victim : victims) {
            heal(fault, victim);
        }
        // A surviving holder keeps the lock for one more lease. That exposes the case in which the servers have expired
        // its lease.
        LocalCluster.await(Contender.LEASE, () -> resource.handovers() >= goal);
    }

    private void inject(Fault fault, ContenderProcess victim) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> {
                deaths += keysOf(victim) > 0 ? 1 : 0;
                victim.kill();
                victim.keeping(false);
            }
            case PAUSE -> victim.signal("STOP");
            case PARTITION -> victim.links().forEach(Relay::cut);
        }
    }

    private static void heal(Fault fault, ContenderProcess victim) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> victim.start();
            case PAUSE -> victim.signal("CONT");
            case PARTITION -> victim.links().forEach(Relay::heal);
        }
    }

    private void settle() {
        List<ContenderProcess> all = cluster.all();
        await(
                "each running process has one key, and no other key is left",
                () -> keys.size() == all.size() && all.stream().allMatch(process -> keysOf(process) == 1));
        awaitHandovers();
    }

    private void awaitHandovers() {
        int goal = resource.handovers() + HANDOVERS_BETWEEN_FAULTS;
        await("the lock changes hands", () -> resource.handovers() >= goal);
    }

    private long keysOf(ContenderProcess process) {
        String prefix = Contender.keysOf(process.pid());
        return keys.stream().filter(key -> key.startsWith(prefix)).count();
    }

    private void assertEnoughHappened() {
        note("done: " + runs);
        int periods = (int) Math.max(1, DURATION.toMinutes() / 6);
        for (Scenario scenario : scenarios()) {
            assertThat(runs.get(scenario.toString()))
                    .as("runs of %s", scenario)
                    .isGreaterThanOrEqualTo(periods * MIN_RUNS_OF_A_SCENARIO);
        }
        assertThat(resource.handovers()).as("handovers").isGreaterThanOrEqualTo(periods * MIN_HANDOVERS);
        assertThat(fencedPauses)
                .as("paused holders whose write the fence refused")
                .isGreaterThanOrEqualTo(periods * MIN_FENCED_PAUSES);
        assertThat(deaths)
                .as("killed processes that had a key")
                .isGreaterThanOrEqualTo(periods * Target.values().length);
    }

    private void await(String goal, BooleanSupplier condition) {
        boolean reached = LocalCluster.await(PATIENCE, () -> {
            cluster.all().forEach(ContenderProcess::assertNotCrashed);
            watch.getNow(null); // throws if the watch has failed
            return condition.getAsBoolean();
        });
        resource.verify();
        assertThat(reached).as(goal).isTrue();
    }

    private ContenderProcess anyOf(List<ContenderProcess> processes) {
        return processes.get(random.nextInt(processes.size()));
    }

    private void note(String event) {
        System.out.printf(
                "seed %d, %.1f s: %s; %s; %d paused holders fenced, %d dead processes' keys ended%n",
                SEED, (System.nanoTime() - startNanos) / 1e9, event, resource, fencedPauses, deaths);
    }
}
