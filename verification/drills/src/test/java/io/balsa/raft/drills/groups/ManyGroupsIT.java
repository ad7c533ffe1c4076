package io.balsa.raft.drills.groups;

import static io.balsa.raft.drills.groups.RegisterHost.GROUPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.demo.FreePorts;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into three host processes while a changing quarter of their groups has traffic. It kills, pauses and partitions a
 * host once each. {@code -Dgroups.duration=15m} adds random faults for that long; some of those last until the log has been
 * replaced, or strike during the previous recovery.
 *
 * <p>{@code -Dgroups.seed=N} fixes the faults and the active groups, but not the timing. A failed run keeps its logs, data and history.
 */
@Tag("soak")
@DisplayName("ManyGroupsIT: A hundred groups on three host processes")
class ManyGroupsIT {

    static final Duration PATIENCE = Durations.parse(System.getProperty("groups.patience", "1m"));

    private static final long SEED = Numbers.parseLong(System.getProperty("groups.seed", "1"));
    private static final Duration DURATION = Durations.parse(System.getProperty("groups.duration", "0"));
    private static final int ACTIVE_GROUPS = GROUPS / 4;
    private static final long STEP_MILLIS = DURATION.isZero() ? 10 : 30; // a soak leaves CPU time for other work

    // The log's size once compaction has caught up: twice the retained entries, three more segments, four reserve
    // segments and the catalogs.
    private static final long SETTLED_LOG_BYTES =
            2L * RegisterHost.LIVE_BYTES + 7L * RegisterHost.SEGMENT_BYTES + (1 << 20);

    // The limit at any time. It is higher because compaction runs periodically, and a returning host receives its
    // backlog at once.
    private static final long MAX_LOG_BYTES = 8 << 20;

    // Only this host's links have relays: a relay hides the refused connections by which the others detect a killed
    // peer.
    private static final int RELAYED = 2;

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION,
        CUT_INBOUND,
        CUT_OUTBOUND,
        KILL_ALL
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Random random = new Random(SEED);
    private final List<HostProcess> hosts = new ArrayList<>();
    private final List<Relay> inbound = new ArrayList<>();
    private final List<Relay> outbound = new ArrayList<>();
    private final GroupLoad load = new GroupLoad(hosts, random.nextLong());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong peakLogBytes = new AtomicLong();
    private final long startNanos = System.nanoTime();
    private List<Integer> active = IntStream.range(0, GROUPS).boxed().toList();
    private List<HostProcess.Status> lastStatus = List.of();

    @BeforeEach
    void startHosts() throws IOException {
        List<String> addresses = FreePorts.take(3).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
        for (int from = 0; from < addresses.size(); from++) {
            List<String> routes = new ArrayList<>(addresses);
            for (int to = 0; to < addresses.size(); to++) {
                if ((from == RELAYED) != (to == RELAYED)) {
                    Relay relay = new Relay(URI.create(addresses.get(to)));
                    (to == RELAYED ? inbound : outbound).add(relay);
                    routes.set(to, relay.address().toString());
                }
            }
            hosts.add(new HostProcess(from + 1, directory, addresses, routes));
            hosts.get(from).start();
        }
    }

    @AfterEach
    void stopHosts() throws IOException, InterruptedException {
        timer.shutdownNow();
        for (HostProcess host : hosts) {
            host.kill();
        }
        for (Relay relay : relays()) {
            relay.close();
        }
    }

    @Test
    @DisplayName("stay linearizable and available under faults, on a log of bounded size")
    void stayLinearizableUnderFaults() throws IOException, InterruptedException {
        try {
            startLoad();
            injectFaults();
            verify();
        } catch (RuntimeException | AssertionError e) {
            load.writeHistory(directory.resolve("history.txt"));
            throw new AssertionError(
                    "-Dgroups.seed=%d: %s%n%s%n%s%nlogs, data and history.txt: %s"
                            .formatted(SEED, e.getMessage(), load.diagnosis(), lastStatus, directory),
                    e);
        }
    }

    private void startLoad() {
        awaitLeaders(hosts);
        load.activate(active);
        var unusedLoad = timer.scheduleWithFixedDelay(load::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
        var unusedSampler = timer.scheduleWithFixedDelay(
                () -> hosts.forEach(host -> peakLogBytes.accumulateAndGet(host.logBytes(), Math::max)),
                0,
                100,
                TimeUnit.MILLISECONDS);
        await("every group commits", load::allCommitted);
    }

    private void injectFaults() throws IOException, InterruptedException {
        for (Fault fault : shuffled(List.of(Fault.KILL, Fault.PAUSE, Fault.PARTITION))) {
            settle();
            inject(fault, 0);
        }
        while (System.nanoTime() - startNanos < DURATION.toNanos()) {
            if (random.nextInt(3) > 0) {
                settle();
                long goal = load.committedBytes() + random.nextLong(SETTLED_LOG_BYTES);
                await("writes commit between faults", () -> load.committedBytes() >= goal);
            }
            inject(shuffled(List.of(Fault.values())).get(0), random.nextInt(6) == 0 ? 2 * SETTLED_LOG_BYTES : 0);
        }
    }

    /** Moves the traffic to other groups, so that the next fault hits both active and quiescent leaders. */
    private void settle() {
        active = shuffled(IntStream.range(0, GROUPS).boxed().toList()).subList(0, ACTIVE_GROUPS);
        load.activate(active);
        awaitLeaders(hosts);
        await("every host leads some groups", () -> {
            hosts.forEach(host -> host.ask("balance"));
            return status(hosts).allMatch(status -> status.leaders() > ACTIVE_GROUPS);
        });
        await(
                "the idle groups are quiescent",
                () -> status(hosts).allMatch(status -> status.quiescent() >= GROUPS - ACTIVE_GROUPS));
    }

    private void inject(Fault fault, long outageBytes) throws IOException, InterruptedException {
        HostProcess victim = hosts.get(random.nextInt(hosts.size()));
        note(fault == Fault.KILL || fault == Fault.PAUSE ? fault + " " + victim : fault.name());
        switch (fault) {
            case KILL -> {
                victim.kill();
                awaitProgressWithout(victim, outageBytes);
                victim.start();
            }
            case PAUSE -> {
                victim.signal("STOP");
                awaitProgressWithout(victim, outageBytes);
                victim.signal("CONT");
            }
            case PARTITION -> cut(relays(), outageBytes);
            case CUT_INBOUND -> cut(inbound, outageBytes);
            case CUT_OUTBOUND -> cut(outbound, outageBytes);
            case KILL_ALL -> {
                for (HostProcess host : hosts) {
                    host.kill();
                }
                for (HostProcess host : hosts) {
                    host.start();
                }
            }
        }
    }

    private void cut(List<Relay> links, long outageBytes) {
        links.forEach(Relay::cut);
        awaitProgressWithout(hosts.get(RELAYED), outageBytes);
        links.forEach(Relay::heal);
    }

    private void awaitProgressWithout(HostProcess victim, long bytes) {
        long goal = load.committedBytes() + bytes;
        load.activate(active);
        List<HostProcess> others = hosts.stream().filter(host -> host != victim).toList();
        awaitLeaders(others);
        await("the active groups commit without " + victim, () -> load.allCommitted() && load.committedBytes() >= goal);
        awaitSmallLogs(others);
    }

    private void awaitSmallLogs(List<HostProcess> among) {
        for (HostProcess host : among) {
            await("the log of " + host + " shrinks to its settled size", () -> host.logBytes() <= SETTLED_LOG_BYTES);
        }
    }

    private void verify() {
        awaitLeaders(hosts);
        load.activate(IntStream.range(0, GROUPS).boxed().toList());
        await("every group commits again", load::allCommitted);
        await("three times the settled size is written", () -> load.committedBytes() >= 3 * SETTLED_LOG_BYTES);
        timer.shutdown();
        await(
                "every request completes",
                () -> timer.isTerminated() && hosts.stream().allMatch(host -> host.pending() == 0));
        load.readEverything();
        load.assertNoErrors();
        load.assertLinearizable();
        awaitSmallLogs(hosts);
        assertThat(peakLogBytes.get())
                .as("the largest log, in bytes")
                .isBetween((long) RegisterHost.LIVE_BYTES, MAX_LOG_BYTES);
        note("linearizable");
    }

    private void awaitLeaders(List<HostProcess> among) {
        await(
                among + " lead all groups",
                () -> status(among).allMatch(status -> status.leaderless() == 0)
                        && lastStatus.stream()
                                        .mapToInt(HostProcess.Status::leaders)
                                        .sum()
                                == GROUPS);
    }

    private Stream<HostProcess.Status> status(List<HostProcess> among) {
        lastStatus = among.stream().map(HostProcess::status).toList();
        return lastStatus.stream();
    }

    private void await(String goal, BooleanSupplier condition) {
        boolean reached = LocalCluster.await(PATIENCE, () -> {
            load.assertNoErrors();
            return condition.getAsBoolean();
        });
        assertThat(reached).as(goal).isTrue();
    }

    private void note(String event) {
        System.out.printf(
                "seed %d, %.1f s: %s; %s; largest log %d KiB%n",
                SEED, (System.nanoTime() - startNanos) / 1e9, event, load, peakLogBytes.get() >> 10);
    }

    private List<Relay> relays() {
        return Stream.concat(inbound.stream(), outbound.stream()).toList();
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
