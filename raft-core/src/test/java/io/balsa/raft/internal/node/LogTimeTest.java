package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.storage.MemoryStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Log time on a node whose clock and agents the test drives. */
final class LogTimeTest {

    /** A command sets an alarm that many milliseconds ahead, and returns its own time. Each call rings at most one alarm. */
    private static final class Alarms implements TimedStateMachine {
        final PriorityQueue<Long> pending = new PriorityQueue<>();
        final List<Long> advances = new ArrayList<>();
        boolean usesTime = true;
        boolean alwaysDue;
        Runnable beforeAdvance = () -> {};

        @Override
        public byte[] apply(Command command) {
            if (command.size() > 0) {
                pending.add(command.time() + number(command.data()));
            }
            return bytes(Long.toString(command.time()));
        }

        @Override
        public long nextDeadline() {
            if (alwaysDue) {
                return advances.isEmpty() ? 0 : advances.get(advances.size() - 1);
            }
            return pending.isEmpty() ? NO_DEADLINE : pending.peek();
        }

        @Override
        public void advance(long now) {
            beforeAdvance.run();
            advances.add(now);
            if (!alwaysDue && nextDeadline() <= now) {
                pending.remove();
            }
        }

        @Override
        public boolean usesTime() {
            return usesTime;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            byte[] saved = bytes(pending.stream().map(String::valueOf).collect(Collectors.joining("\n")));
            return Optional.of(out -> out.write(saved));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            pending.clear();
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .forEach(line -> pending.add(Long.valueOf(line)));
        }
    }

    private final MemoryStorage storage = new MemoryStorage();
    private Alarms alarms = new Alarms();

    @AutoClose
    private SteppedNode server;

    @Test
    void theFirstCommandOfANewClusterHasATime() {
        server = new SteppedNode(3, storage, SupportedLevels.DEFAULT, alarms)
                .start()
                .elect();
        CompletableFuture<Applied> first = server.propose("");
        server.agents.runAll();

        acknowledge();
        acknowledge();

        assertThat(first).isCompleted();
        assertThat(number(first.join().result())).isEqualTo(1);
    }

    @Test
    void aSoleVoterAppendsNoTimeBeforeTheLevelIsCommitted() {
        server = new SteppedNode(1, storage, SupportedLevels.DEFAULT, alarms);
        server.node.start();
        server.pause(Duration.ofSeconds(3));
        server.agents.step("consensus");
        server.agents.step("log"); // its vote
        server.agents.step("consensus");
        CompletableFuture<Applied> first = server.propose("");
        server.agents.step("consensus");
        assertThat(server.status().lastIndex()).isEqualTo(1);

        server.agents.runAll();

        assertThat(first).isCompleted();
        assertThat(number(first.join().result())).isEqualTo(1);
    }

    @Test
    void commandsWithinTenMillisecondsShareATimeEntry() {
        start(SupportedLevels.DEFAULT);
        long start = apply("");

        pass(9);
        assertThat(apply("")).isEqualTo(start);
        pass(1);
        assertThat(apply("")).isEqualTo(start + 10);
        assertThat(alarms.advances).hasSize(2);
    }

    @Test
    void fractionsOfAMillisecondAddUp() {
        start(SupportedLevels.DEFAULT);
        long start = apply("");

        for (int i = 0; i < 9; i++) {
            server.pause(Duration.ofNanos(10_500_000));
            apply("");
        }

        assertThat(apply("")).isEqualTo(start + 94);
    }

    @Test
    void aDeadlinePassesOnTimeWithoutTraffic() {
        start(SupportedLevels.DEFAULT);
        apply("250");

        pass(249);
        assertThat(alarms.pending).hasSize(1);
        pass(1);
        assertThat(alarms.pending).isEmpty();
    }

    @Test
    void anEarlierDeadlineReplacesTheScheduledOne() {
        start(SupportedLevels.DEFAULT);
        apply("900");
        apply("20");

        pass(20);

        assertThat(alarms.pending).hasSize(1);
    }

    @Test
    void idleEntriesDoubleTheirDistanceAndEndWithTheDeadline() {
        start(SupportedLevels.DEFAULT);
        pass(1_000);
        long start = apply("10000");

        for (int i = 0; i < 600; i++) {
            server.advance(Duration.ofMillis(100));
        }

        assertThat(alarms.advances.stream().map(time -> time - start))
                .containsExactly(0L, 1_000L, 2_000L, 4_000L, 8_000L, 10_000L);
    }

    @Test
    @Tag("long")
    void idleEntriesAreAtMostAMinuteApart() {
        start(SupportedLevels.DEFAULT);
        pass(1_000);
        long start = apply("3000000000");

        for (int i = 0; i < 2_500; i++) {
            server.advance(Duration.ofMillis(100));
        }

        assertThat(alarms.advances.stream().map(time -> time - start))
                .endsWith(32_000L, 64_000L, 124_000L, 184_000L, 244_000L);
    }

    @Test
    void timePassesInTermsShorterThanASecond() {
        start(SupportedLevels.DEFAULT);
        apply("2000");

        for (int term = 0; term < 4; term++) {
            server.node.halt(Optional.empty()); // a close would record the time
            server.close();
            alarms = new Alarms();
            server = new SteppedNode(1, storage, SupportedLevels.DEFAULT, alarms).start();
            assertThat(server.status().isLeader()).isTrue();
            assertThat(alarms.pending).hasSize(1);
            pass(600);
        }

        assertThat(alarms.pending).isEmpty();
    }

    @Test
    void aSoleVoterKeepsTheTimeAcrossARestart() {
        start(SupportedLevels.DEFAULT);
        long start = apply("60000");
        pass(1900);

        server.close();
        alarms = new Alarms();
        server = new SteppedNode(1, storage, SupportedLevels.DEFAULT, alarms).start();

        assertThat(apply("")).isEqualTo(start + 1900);
    }

    @Test
    void workThatIsLeftDueGetsFurtherEntries() {
        start(SupportedLevels.DEFAULT);
        List.of("50", "50", "50").forEach(this::apply);

        pass(50);
        assertThat(alarms.pending).hasSize(2);
        pass(2);
        assertThat(alarms.pending).isEmpty();
    }

    @Test
    @Tag("long")
    void aDeadlineThatAdvanceNeverHandlesIsReportedOnce() {
        start(SupportedLevels.DEFAULT);
        alarms.beforeAdvance = () -> alarms.pending.add(0L);
        alarms.pending.add(0L);
        apply("");

        try (CapturedLog log = new CapturedLog()) {
            pass(4000);
            assertThat(log.containing("is still due")).isEmpty();
            pass(2000);
            assertThat(log.containing("the state machine's deadline 0 is still due"))
                    .singleElement()
                    .asString()
                    .contains("WARN node=1 cluster=");
        }
    }

    @Test
    void aDeadlineThatMovesWithTheClockIsReported() {
        start(SupportedLevels.DEFAULT);
        alarms.alwaysDue = true;
        apply("");

        try (CapturedLog log = new CapturedLog()) {
            pass(6000);
            assertThat(log.containing("is still due")).hasSize(1);
        }
    }

    @Test
    void onlyOneEntryForADeadlineIsOutstanding() {
        server = new SteppedNode(3, storage, SupportedLevels.DEFAULT, alarms)
                .start()
                .elect();
        acknowledge();
        var _ = server.propose("20");
        server.agents.runAll();
        acknowledge();
        long lastIndex = server.status().lastIndex();

        pass(200);

        assertThat(server.status().lastIndex()).isEqualTo(lastIndex + 1);
        acknowledge();
        assertThat(alarms.pending).isEmpty();
    }

    @Test
    void aSnapshotKeepsTheTimeAndAnOutageAddsNone() {
        start(SupportedLevels.DEFAULT);
        apply("5000");
        pass(700);
        long before = apply("");
        var _ = server.node.snapshots().covering(server.status().commitIndex());
        server.agents.runAll();
        server.close();

        alarms = new Alarms();
        server = new SteppedNode(1, storage, SupportedLevels.DEFAULT, alarms);
        server.pause(Duration.ofHours(1));
        server.start().lead();

        assertThat(alarms.advances).allMatch(time -> time > before); // none was replayed
        assertThat(apply("")).isBetween(before, before + 3_000);
        assertThat(alarms.pending).hasSize(1);
    }

    @Test
    void timeStandsStillUntilTheLevelIsActivated() {
        start(new SupportedLevels(2, 1, 1));
        apply("100");
        server.close();
        alarms = new Alarms();
        start(SupportedLevels.DEFAULT);

        pass(500);
        assertThat(apply("")).isZero();
        assertThat(alarms.advances).isEmpty();
        assertThat(server.node.health().has(RaftHealth.Kind.TIME_INACTIVE)).isTrue();

        var _ = server.node.features().activate(new Levels(3, 1));
        server.agents.runAll();
        assertThat(server.node.health().problems()).isEmpty();
        pass(99);
        assertThat(alarms.pending).hasSize(1);
        pass(1);
        assertThat(alarms.pending).isEmpty();
    }

    @Test
    void aWrapperThatUsesNoTimeGetsNoEntries() {
        alarms.usesTime = false;
        start(SupportedLevels.DEFAULT);
        long lastIndex = server.status().lastIndex();

        pass(50);
        assertThat(apply("10")).isZero();
        pass(50);

        assertThat(server.status().lastIndex()).isEqualTo(lastIndex + 1);
        assertThat(alarms.advances).isEmpty();
    }

    @Test
    void aClientCannotProposeATimeEntry() {
        start(SupportedLevels.DEFAULT);

        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        server.node.sessions().propose(TimeEntry.encode(1_000)).join());
    }

    @Test
    void anExceptionInAdvanceStopsTheNodeBelowLevel8() {
        start(new SupportedLevels(7, 1, 1));
        apply("20");
        IllegalStateException broken = new IllegalStateException("broken");
        alarms.beforeAdvance = () -> {
            throw broken;
        };

        pass(20);

        assertThat(failureOf(server.node.terminated())).isSameAs(broken);
    }

    private void start(SupportedLevels levels) {
        server = new SteppedNode(1, storage, levels, alarms).start().lead();
    }

    private long apply(String command) {
        CompletableFuture<Applied> applied = server.propose(command);
        server.agents.runAll();
        assertThat(applied).isCompleted();
        return number(applied.join().result());
    }

    /** A follower has stored the whole log. At this level its frames must carry a stamp. */
    private void acknowledge() {
        RaftStatus status = server.status();
        History history = new History((status.identity().storeId() + 2) | 1, false, List.of());
        Message reply = new AppendEntriesAccepted(status.term(), SteppedNode.TWO, SteppedNode.ONE, status.lastIndex());
        server.transport.receive(history, new Levels(3, 1), reply);
        server.agents.runAll();
    }

    private void pass(long millis) {
        for (long i = 0; i < millis; i++) {
            server.advance(Duration.ofMillis(1));
        }
    }

    private static long number(byte[] text) {
        return Long.parseLong(new String(text, StandardCharsets.UTF_8));
    }
}
