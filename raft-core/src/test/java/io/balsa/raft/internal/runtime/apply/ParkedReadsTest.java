package io.balsa.raft.internal.runtime.apply;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.feature.watch.ParkedReads;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.feature.watch.WatchPace;
import io.balsa.raft.internal.feature.watch.WatchSlots;
import io.balsa.raft.internal.feature.watch.WatchedQuery;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.TimeBudget;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LoadTrend;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ParkedReadsTest: The watches of an apply agent")
class ParkedReadsTest {

    private static final long MILLISECOND = 1_000_000;
    private static final long MINUTE = 60_000 * MILLISECOND;
    private static final String UNCHANGED = "unchanged";

    private long nowNanos = Long.MAX_VALUE - MILLISECOND; // wraps during most tests
    private long queryNanos;
    private long index;
    private final List<String> evaluated = new ArrayList<>();
    private final Map<String, String> answers = new HashMap<>();
    private final QueryHandler handler = this::answer;
    private final ApplyAgent.State state = StateWithoutSnapshots.of(new SteppedNode.Recorder());
    private final CommittedEntries committed = new CommittedEntries(new ByteBudget(1 << 20));
    private final ApplyAgent agent = new ApplyAgent(
            state,
            committed,
            (from, to, maxBytes) -> {},
            new Completer(Completer.DIRECT, Probe.NONE),
            new ByteBudget(1 << 20),
            Probe.NONE,
            StateBackend.MEMORY,
            ParkedReads.at(
                    new WatchPace(() -> nowNanos, new TimeBudget()), new WatchPace(() -> nowNanos, new TimeBudget())),
            new ApplyPace(() -> 0, 250_000_000, false, new LoadTrend(new ByteBudget(1), false), null));
    private final ReadSlots readSlots = new ReadSlots(1000, agent.reads()::onReadCancelled);
    private final WatchSlots watchSlots = new WatchSlots(readSlots, agent.reads()::onWatchCancelled);

    private byte[] answer(byte[] query) {
        String key = new String(query, UTF_8);
        evaluated.add(key);
        nowNanos += queryNanos;
        String answer = answers.getOrDefault(key, "0");
        if (answer.equals("throw")) {
            throw new IllegalArgumentException(key);
        }
        return bytes(answer);
    }

    private Watch<String> watch(String key, String known) {
        Watch<String> watch = watchSlots.acquire(new Watch.Request<>(
                new WatchedQuery(handler, bytes(key)),
                WatchDigest.of(bytes(known)),
                nowNanos + MINUTE,
                answer -> new String(answer, UTF_8),
                UNCHANGED,
                Completion.ON_EXECUTOR));
        agent.reads().readAt(index, watch.asRead());
        return watch;
    }

    private Watch<String> parked(String key) {
        Watch<String> watch = watch(key, "0");
        work();
        assertThat(watch.isParked()).isTrue();
        return watch;
    }

    private void write(String key, String value) {
        answers.put(key, value);
        index++;
        committed.commit(index, List.of(EntryRun.of(index, 1, EntryKind.COMMAND, List.of(bytes(key)))));
    }

    private void work() {
        while (agent.hasWork()) {
            agent.doWork();
        }
    }

    private void sleepUntilDeadline() {
        nowNanos += agent.nanosToDeadline();
    }

    @Test
    @DisplayName("complete at once if the answer differs from the known one")
    void differs() {
        Watch<String> stale = watch("a", "old");
        Watch<String> current = watch("a", "0");

        work();

        assertThat(stale).isCompletedWithValue("0");
        assertThat(current).isNotDone();
    }

    @Test
    @DisplayName("wake only for a change of their own answer")
    void ownAnswer() {
        Watch<String> a = parked("a");
        Watch<String> b = parked("b");

        write("a", "1");
        work();

        assertThat(a).isCompletedWithValue("1");
        assertThat(b).isNotDone();
        assertThat(readSlots.waiting()).isEqualTo(1);
    }

    @Test
    @DisplayName("share one evaluation if their queries are equal")
    void shared() {
        List<Watch<String>> watches =
                IntStream.range(0, 100).mapToObj(i -> watch("a", "0")).toList();
        work();

        write("a", "1");
        work();

        assertThat(evaluated).containsExactly("a", "a");
        assertThat(watches).allSatisfy(watch -> assertThat(watch).isCompletedWithValue("1"));
    }

    @Test
    @DisplayName("never get an answer that was evaluated before their read index")
    void joinsDuringSettling() {
        Watch<String> first = parked("a");
        queryNanos = 10 * MILLISECOND; // ends the slice, and incurs a rest, before its watch is settled
        write("a", "1");
        work();
        assertThat(first).isNotDone();

        queryNanos = 0;
        write("a", "2");
        Watch<String> second = watch("a", "2");
        work();
        sleepUntilDeadline();
        work();

        assertThat(first).isCompletedWithValue("1");
        assertThat(second.isParked()).isTrue();
        assertThat(second).isNotDone();
    }

    @Test
    @DisplayName("end unchanged after the longest wait, for which an idle agent wakes")
    void expires() {
        Watch<String> watch = parked("a");
        assertThat(agent.nanosToDeadline()).isEqualTo(MINUTE);

        sleepUntilDeadline();
        work();

        assertThat(watch).isCompletedWithValue(UNCHANGED);
        assertThat(agent.nanosToDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @DisplayName("are evaluated once even if their wait has ended")
    void expiredOnArrival() {
        Watch<String> parked = parked("a");
        Watch<String> same = watch("b", "0");
        Watch<String> stale = watch("c", "old");

        nowNanos += MINUTE;
        work();

        assertThat(parked).isCompletedWithValue(UNCHANGED);
        assertThat(same).isCompletedWithValue(UNCHANGED);
        assertThat(stale).isCompletedWithValue("0");
    }

    @Test
    @DisplayName("fail only if their own query throws")
    void throwing() {
        Watch<String> a = parked("a");
        Watch<String> b = parked("b");

        write("a", "throw");
        work();
        write("b", "1");
        work();

        assertThat(failureOf(a)).isInstanceOf(IllegalArgumentException.class);
        assertThat(b).isCompletedWithValue("1");
        assertThat(readSlots.waiting()).isZero();
    }

    @Test
    @DisplayName("take a tenth of the time, in turns, while every command is applied at once")
    void rationed() {
        IntStream.range(0, 400).forEach(i -> assertThat(parked("k" + i)).isNotDone());
        queryNanos = MILLISECOND / 20;
        writeFor(100 * MILLISECOND); // uses up the budget's credit
        evaluated.clear();

        writeFor(1000 * MILLISECOND);

        assertThat(evaluated.size() * queryNanos).isBetween(90 * MILLISECOND, 101 * MILLISECOND);
        assertThat(evaluated.subList(0, 400)).doesNotHaveDuplicates();
    }

    /** Checks that each write is applied at once. */
    private void writeFor(long nanos) {
        long start = nowNanos;
        while (nowNanos - start < nanos) {
            write("other", "1");
            long before = nowNanos;
            agent.doWork();
            assertThat(agent.appliedIndex()).isEqualTo(index);
            assertThat(nowNanos - before).isLessThan(MILLISECOND / 3);
            nowNanos += MILLISECOND / 10;
        }
    }

    @Test
    @DisplayName("see a change although new watches keep arriving")
    void notStarved() {
        Watch<String> old = parked("a");
        queryNanos = 10 * MILLISECOND;
        write("a", "1");

        for (int i = 0; i < 5; i++) {
            var _ = watch("x" + i, "old");
            var unusedToo = watch("y" + i, "old");
            work();
            sleepUntilDeadline();
        }

        assertThat(old).isCompletedWithValue("1");
    }

    @Test
    @DisplayName("free their slots when cancelled, and are not evaluated again")
    void cancelled() {
        List<Watch<String>> watches = List.of(parked("a"), watch("b", "0"));

        watches.forEach(watch -> watch.cancel(false));
        assertThat(readSlots.waiting()).isZero();
        write("a", "1");
        work();

        assertThat(evaluated).containsExactly("a");
        assertThat(agent.nanosToDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @DisplayName("can be cancelled any number of times")
    void cancelledOften() {
        for (int i = 0; i < 3000; i++) {
            parked("a").cancel(false);
        }

        assertThat(readSlots.tryAcquire(Completion.ON_EXECUTOR)).isPresent();
    }

    @Test
    @DisplayName("fail when the agent stops")
    void stopped() {
        Watch<String> watch = parked("a");

        agent.onStop();

        assertThat(failureOf(watch)).isInstanceOf(NodeStoppedException.class);
        assertThat(readSlots.waiting()).isZero();
    }

    @Test
    @DisplayName("fail when a hung agent is abandoned")
    void abandoned() {
        Watch<String> watch = parked("a");

        agent.abandon();

        assertThat(failureOf(watch)).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    @DisplayName("leave half of the slots to reads")
    void half() {
        IntStream.range(0, 500).forEach(i -> assertThat(watch("a", "0")).isNotDone());

        assertThatThrownBy(() -> watch("a", "0")).hasMessageContaining("the limit is 500, half of maxPendingReads");
        IntStream.range(0, 500)
                .forEach(i ->
                        assertThat(readSlots.tryAcquire(Completion.ON_EXECUTOR)).isPresent());
    }

    @Test
    @DisplayName("are refused beyond the total size of their queries, until one ends")
    void totalSize() {
        String largest = "q".repeat(WatchDigest.MAX_QUERY_BYTES);
        List<Watch<String>> watches =
                IntStream.range(0, 256).mapToObj(i -> watch(largest, "0")).toList();
        assertThatThrownBy(() -> watch("a", "0")).hasMessageContaining("exceed 16777216 bytes in total");

        watches.get(0).cancel(false);

        assertThat(watch(largest, "0")).isNotDone();
    }
}
