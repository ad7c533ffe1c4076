package io.balsa.raft.drills.large;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends large commands to three processes with default timeouts, through relays. A failed run keeps its logs and data. */
@Tag("soak")
@Tag("alone")
@Timeout(600)
@DisplayName("LargeCommandsIT: A large command on three processes")
class LargeCommandsIT {

    private static final int KILLED_BYTES = 24 << 20;
    private static final int LARGEST_BYTES = 128 << 20;
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private enum Victim {
        LEADER,
        FOLLOWER
    }

    private enum Moment {
        /** The victim has sent a part to each follower, or has received a part. */
        SENDING,
        /** The victim's log holds a part. */
        WRITING,
        /** The victim's state has changed, but its state machine has not returned. */
        APPLYING
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<Integer, Launcher> launchers = new TreeMap<>();
    private final Map<Integer, ChildProcess> running = new TreeMap<>();
    private final List<MeteredRelay> peerRelays = new ArrayList<>();
    private final List<MeteredRelay> clientRelays = new ArrayList<>();
    private final Random random = new Random(1);
    private @Nullable RaftClient client;
    private int requests;

    @ParameterizedTest(name = "on {0} state")
    @EnumSource(BlobNode.State.class)
    @DisplayName("is applied everywhere or nowhere after a kill, and once after its session's retry")
    void survivesKills(BlobNode.State state) throws Exception {
        SessionChannel channel = start(state, KILLED_BYTES).group(0).sessions();
        RaftSession session =
                RaftSession.resume(channel, RaftSession.open(channel).join().id(), 1, SessionRetry.never());
        String expected = "";

        for (Victim victim : Victim.values()) {
            for (Moment moment : Moment.values()) {
                expected = killHalfway(session, victim, moment, expected);
            }
        }
    }

    /** Returns the state with the new command. */
    private String killHalfway(RaftSession session, Victim victim, Moment moment, String before) throws Exception {
        byte[] command = randomBytes(KILLED_BYTES);
        String after = before + BlobNode.lineOf(ByteBuffer.wrap(command));
        int leader = leader();
        int id = victim == Victim.LEADER ? leader : leader % IDS.size() + 1;
        Runnable awaitHalfway = prepare(moment, id, leader);
        long sequence = session.nextSequence();

        CompletableFuture<Applied> first = session.propose(command);
        awaitHalfway.run();
        Objects.requireNonNull(running.remove(id)).kill();
        peerRelays.forEach(MeteredRelay::dropHeld);
        boolean isAcknowledged =
                first.handle((applied, failure) -> failure == null).join();
        String survivors = commonState();
        launch(id);

        String description = victim + " killed while " + moment;
        System.out.println(description + ": acknowledged " + isAcknowledged + ", applied " + survivors.equals(after));
        assertThat(survivors).as(description).isIn(before, after);
        assertThat(commonState()).as(description).isEqualTo(survivors);
        if (isAcknowledged || moment == Moment.APPLYING) {
            assertThat(survivors).as(description).isEqualTo(after);
        } else if (victim == Victim.LEADER && moment == Moment.SENDING) {
            assertThat(survivors).as(description).isEqualTo(before);
        }
        if (!isAcknowledged) {
            session.resolve(sequence).join();
        }
        assertThat(commonState()).as(description + ", after the retry").isEqualTo(after);
        return after;
    }

    /** Makes the next command stop at this moment. The result waits until it has. */
    private Runnable prepare(Moment moment, int victim, int leader) throws IOException {
        if (moment == Moment.SENDING) {
            List<CompletableFuture<Void>> held = IDS.stream()
                    .filter(id -> victim == leader ? id != leader : id == victim)
                    .map(id -> peerRelays.get(id - 1).holdAfter(KILLED_BYTES / 2))
                    .toList();
            return () -> patiently().until(() -> held.stream().allMatch(CompletableFuture::isDone));
        }
        ask(victim, moment == Moment.WRITING ? "stop-writing-after " + KILLED_BYTES / 2 : "stop-applying");
        return () -> process(victim).awaitLines(1, BlobNode.STOPPED);
    }

    @Test
    @DisplayName("is uploaded and appended once at 100 Mbit/s, while small commands succeed")
    void crossesSlowLinksOnce() throws Exception {
        RaftClient shared = start(BlobNode.State.PLAIN, LARGEST_BYTES);
        byte[] command = randomBytes(LARGEST_BYTES);
        clientRelays.forEach(relay -> relay.limitTo(100));
        peerRelays.forEach(relay -> relay.limitTo(50)); // two followers share the leader's link

        CompletableFuture<Applied> large = shared.group(0).propose(command);
        patiently().pollInterval(Duration.ofMillis(500)).until(() -> {
            shared.group(0).propose(new byte[1]).join();
            return large.isDone();
        });

        large.join();
        assertThat(commonState()).containsOnlyOnce(BlobNode.lineOf(ByteBuffer.wrap(command)));
        assertThat(relayedBytes(clientRelays)).isBetween((long) LARGEST_BYTES, LARGEST_BYTES * 11L / 10);
        assertThat(relayedBytes(peerRelays)).isLessThan(2 * LARGEST_BYTES * 11L / 10);
    }

    private static long relayedBytes(List<MeteredRelay> relays) {
        return relays.stream().mapToLong(MeteredRelay::relayedBytes).sum();
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private RaftClient start(BlobNode.State state, int limit) throws IOException {
        List<Integer> ports = Ports.free(2 * IDS.size());
        List<Integer> peerPorts = ports.subList(0, IDS.size());
        List<Integer> clientPorts = ports.subList(IDS.size(), ports.size());
        for (int id : IDS) {
            peerRelays.add(new MeteredRelay(peerPorts.get(id - 1)));
            clientRelays.add(new MeteredRelay(clientPorts.get(id - 1)));
        }
        for (int id : IDS) {
            launchers.put(
                    id,
                    Launcher.java("-Xmx" + ((12L * limit) >> 20) + "m")
                            .mainClass(
                                    BlobNode.class,
                                    Integer.toString(id),
                                    directory.resolve("node-" + id).toString(),
                                    state.name(),
                                    Integer.toString(limit),
                                    peerPorts.stream()
                                            .map(port -> "http://127.0.0.1:" + port)
                                            .collect(Collectors.joining(",")),
                                    peerRelays.stream()
                                            .map(MeteredRelay::address)
                                            .collect(Collectors.joining(",")),
                                    clientPorts.get(id - 1).toString(),
                                    clientRelays.get(id - 1).address()));
            launch(id);
        }
        assertThat(commonState()).isEmpty();
        client = RaftClient.builder()
                .cluster(BlobNode.CLUSTER)
                .seeds(clientRelays.stream().map(MeteredRelay::address).toList())
                .timeout(Duration.ofMinutes(2))
                .maxPending(16_384, limit + (32L << 20))
                .build();
        return client;
    }

    private void launch(int id) throws IOException {
        running.put(id, Objects.requireNonNull(launchers.get(id)).start(directory, "node-" + id));
    }

    private ChildProcess process(int id) {
        return Objects.requireNonNull(running.get(id));
    }

    private int leader() {
        return patiently().until(this::findLeader, Optional::isPresent).orElseThrow();
    }

    private Optional<Integer> findLeader() throws IOException {
        for (int id : running.keySet()) {
            if (ask(id, "leads").equals("true")) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    /** The result of a linearizable read on each running node, which must be the same. */
    private String commonState() {
        List<String> states = running.keySet().stream()
                .map(id -> patiently().until(() -> ask(id, "state"), reply -> reply.startsWith("=")))
                .toList();
        assertThat(states).containsOnly(states.get(0));
        return states.get(0).substring(1);
    }

    private String ask(int id, String request) throws IOException {
        String prefix = "request-" + ++requests + " ";
        process(id).send(prefix + request);
        process(id).awaitLines(1, prefix);
        return process(id)
                .output()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3)).pollInSameThread();
    }

    @AfterEach
    void stop() throws IOException {
        if (client != null) {
            client.close();
        }
        running.values().forEach(ChildProcess::kill);
        for (MeteredRelay relay : peerRelays) {
            relay.close();
        }
        for (MeteredRelay relay : clientRelays) {
            relay.close();
        }
    }
}
