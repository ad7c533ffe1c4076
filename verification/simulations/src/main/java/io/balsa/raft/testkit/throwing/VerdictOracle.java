package io.balsa.raft.testkit.throwing;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Checks J1 to J6 for one group. It takes the verdicts from the committed log, and compares them with what clients and states have shown.
 * It never asks a node what it has promised.
 */
final class VerdictOracle {

    /** Two election timeouts, less the drift of the clocks. */
    private static final long ABSENT_NANOS = 2 * ThrowingRun.ELECTION_NANOS * 99 / 100;

    /**
     * What was true when a leader appended a verdict.
     *
     * @param heardNanos by member, when the leader had last heard from it
     */
    private record Trial(LogPosition verdict, long askedNanos, long appendedNanos, Map<NodeId, Long> heardNanos) {}

    private record Read(Replica replica, long begunNanos, BitSet effects) {}

    private final ThrowingRun run;
    private final CommittedEffects log = new CommittedEffects();
    private final List<Replica> replicas = new ArrayList<>(); // also those that have ended
    private final TreeMap<Long, Replica> leaders = new TreeMap<>(); // by term
    private final Map<LogPosition, Long> askedNanos = new HashMap<>(); // by the entry, and the term of the question
    private final Map<LogPosition, Trial> trials = new HashMap<>();
    private final Map<Integer, Trial> failedBy = new TreeMap<>(); // by the entry that a committed verdict fails
    private final List<Read> reads = new ArrayList<>();
    private final BitSet answered = new BitSet();
    private boolean hasThrown;

    VerdictOracle(ThrowingRun run) {
        this.run = run;
    }

    // --- what the replicas do ---

    void onStart(Replica replica) {
        replicas.add(replica);
    }

    void onThrown() {
        hasThrown = true;
    }

    void onReport(Replica sender, ApplyReport report) {
        require(hasThrown, "J5", () -> "nothing has thrown, but " + sender + " sends " + report);
        if (report.openIndex() != 0 && sender.equals(leaders.get(report.term()))) {
            askedNanos.putIfAbsent(new LogPosition(report.openIndex(), report.term()), run.world.nowNanos());
        } else if (report.promisedIndex() != 0) {
            run.faults.onCriticalStep(sender);
        }
    }

    void onReady(Replica replica, RaftCore core, Ready ready) {
        if (ready.role() == RaftRole.LEADER && leaders.putIfAbsent(ready.term(), replica) == null) {
            replica.log("leads term " + ready.term() + " after " + core.lastIndex());
        }
        for (EntryRun entries : ready.entries()) {
            log.onAppended(entries);
            for (long index = entries.firstIndex(); index <= entries.lastIndex(); index++) {
                LogPosition position = new LogPosition(index, entries.term());
                if (replica.equals(leaders.get(entries.term())) && !trials.containsKey(position)) {
                    VerdictEntry.at(entries, index).ifPresent(entry -> onAppended(replica, core, position, entry));
                }
            }
        }
        while (log.commitIndex() < ready.commitIndex()) {
            long term = core.termAt(log.commitIndex() + 1);
            log.commit(term).ifPresent(entry -> onCommitted(replica, new LogPosition(log.commitIndex(), term), entry));
        }
    }

    private void onAppended(Replica leader, RaftCore core, LogPosition position, VerdictEntry entry) {
        leader.log("appends " + entry + " at " + position);
        require(hasThrown, "J5", () -> "nothing has thrown, but " + leader + " appends " + entry);
        if (entry instanceof VerdictEntry.Verdict verdict) {
            long nowNanos = run.world.nowNanos();
            Map<NodeId, Long> heardNanos = new HashMap<>();
            core.membership().members().keySet().forEach(member -> heardNanos.put(member, leader.heardNanos(member)));
            heardNanos.put(core.self(), nowNanos);
            LogPosition question = new LogPosition(verdict.failed().firstKey(), position.term());
            trials.put(
                    position, new Trial(position, askedNanos.getOrDefault(question, nowNanos), nowNanos, heardNanos));
        }
        run.faults.onCriticalStep(leader);
    }

    private void onCommitted(Replica replica, LogPosition position, VerdictEntry entry) {
        replica.log("commits " + entry + " at " + position);
        if (!(entry instanceof VerdictEntry.Verdict verdict)) {
            run.count(Sighting.RESIGNATION);
            return;
        }
        run.count(verdict.failed().size() == 1 ? Sighting.VERDICT : Sighting.VERDICT_ON_SEVERAL);
        for (long each : verdict.failed().keySet()) {
            int index = (int) each;
            require(
                    log.runs.get(index) && !log.failed.get(index),
                    "J3",
                    () -> "the verdict at " + position + " names " + index + ", which does not run");
            log.failed.set(index);
            failedBy.put(index, Objects.requireNonNull(trials.get(position)));
            if (log.timeEntries.get(index)) {
                run.count(Sighting.VERDICT_ON_TIMERS);
            }
            if (log.termAt(index) < position.term()) {
                run.count(Sighting.VERDICT_ON_EARLIER_TERM);
            }
            checkAnswered();
            reads.forEach(read -> checkRead(read, index));
            replicas.stream().filter(other -> other.shown.get(index)).forEach(other -> checkExcuse(other, index));
        }
    }

    /** The replica has shown these successes for the first time. */
    void onShown(Replica replica, BitSet successes) {
        failedAmong(successes).forEach(index -> checkExcuse(replica, index));
    }

    /** A verdict may fail a success only if the leader could not learn of it from this process. */
    private void checkExcuse(Replica replica, int index) {
        Trial trial = Objects.requireNonNull(failedBy.get(index));
        long heardNanos = trial.heardNanos.getOrDefault(replica.server.id(), Long.MIN_VALUE);
        boolean wasAbsent = replica.endNanos() <= trial.appendedNanos
                || heardNanos < Math.max(replica.startNanos, trial.appendedNanos - ABSENT_NANOS);
        boolean hasRestarted = replica.startNanos >= trial.askedNanos;
        require(
                wasAbsent || hasRestarted || replica.receivedIndex() >= index,
                "J4",
                () -> replica + " has shown the success of " + index + " and was present at " + trial);
        run.count(Sighting.CONTRADICTION);
    }

    /** Checks a state that shows the entries up to this index. */
    void checkState(Object source, BitSet effects, long lastIndex) {
        BitSet missing = expectedEffects().get(0, (int) lastIndex + 1);
        missing.andNot(effects);
        require(missing.isEmpty(), "J2", () -> source + " shows the failure of " + missing + " without a verdict");
        BitSet extra = (BitSet) effects.clone();
        extra.andNot(log.runs);
        require(extra.isEmpty(), "S5", () -> source + " has the effects of " + extra + ", which must not run");
        failedAmong(effects).forEach(index -> {
            LogPosition verdict = Objects.requireNonNull(failedBy.get(index)).verdict;
            require(
                    verdict.index() > lastIndex,
                    "J3",
                    () -> source + " is past the verdict at " + verdict + ", but has the effect of " + index);
        });
    }

    // --- what the clients learn ---

    void onSuccess(Order order, byte[] result) {
        BitSet effects = Tally.parse(new String(result, StandardCharsets.UTF_8));
        answered.or(effects);
        checkAnswered();
        checkState("the result of " + order, effects, effects.length() - 1L);
    }

    private void checkAnswered() {
        require(
                !answered.intersects(log.failed),
                "J1",
                () -> "a verdict fails the answered "
                        + failedAmong(answered).boxed().toList());
    }

    void onFailure(Order order) {
        require(log.hasFailed(order), "J2", () -> order + " has failed for its caller without a committed verdict");
    }

    /** Call it when a linearizable read begins, and give the result what the read returns. */
    Consumer<BitSet> onRead(Replica replica) {
        long begunNanos = run.world.nowNanos();
        long answeredIndex = answered.length() - 1L;
        return effects -> {
            Read read = new Read(replica, begunNanos, effects);
            require(effects.length() > answeredIndex, "R1", () -> "a read on " + replica + " misses " + answeredIndex);
            checkState("a read on " + replica, effects, effects.length() - 1L);
            failedAmong(effects).forEach(index -> checkRead(read, index));
            reads.add(read);
        };
    }

    private void checkRead(Read read, int index) {
        Trial trial = Objects.requireNonNull(failedBy.get(index));
        require(
                !read.effects.get(index) || read.begunNanos <= trial.askedNanos,
                "J4",
                () -> "a read on " + read.replica + " began at " + read.begunNanos + " and shows " + index
                        + ", despite " + trial);
    }

    // --- what the operator and the last phase ask ---

    /** The running process that has led this term. */
    Optional<Replica> runningLeaderOf(long term) {
        return Optional.ofNullable(leaders.get(term)).filter(Replica::isRunning);
    }

    /** Whether a process that may have answered this committed entry has shown its success. */
    boolean mayBeAnswered(long index) {
        return leaders.tailMap(log.termAt(index)).values().stream().anyMatch(leader -> leader.shown.get((int) index));
    }

    long commitIndex() {
        return log.commitIndex();
    }

    int appendedVerdicts() {
        return trials.size();
    }

    boolean hasThrown() {
        return hasThrown;
    }

    BitSet expectedEffects() {
        BitSet effects = (BitSet) log.runs.clone();
        effects.andNot(log.failed);
        return effects;
    }

    private IntStream failedAmong(BitSet effects) {
        BitSet both = (BitSet) effects.clone();
        both.and(log.failed);
        return both.stream();
    }

    private void require(boolean holds, String invariant, Supplier<String> detail) {
        if (!holds) {
            run.fail(new Violation(invariant, detail.get()));
        }
    }
}
