package io.balsa.raft.explore;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.TestDisk;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A core, its disk and a minimal runtime, driven one {@link Event} at a time. It checks the single-server invariants:
 * state is durable before a message reports it, committed entries are never overwritten, and the applied entries match
 * the log.
 */
final class Server {

    /** Removes randomness: all timeouts are equal, and the exploration chooses which one fires first. */
    private static final RandomGenerator CONSTANT_RANDOM = () -> Long.MAX_VALUE / 2;

    /** The longest log that the server has acknowledged in this term. */
    private record Acknowledged(long term, int logId) {}

    private final NodeId self;
    private final Scope scope;
    private final LogTree logs;
    private final TestDisk durable;
    private final Deque<Ready> unsynced = new ArrayDeque<>();
    private final List<Message> sent = new ArrayList<>();
    private TestDisk written;
    private RaftCore core;
    private long now;
    private long appliedIndex;
    private long lastReadyNumber;
    private int inputsSinceReady;
    private Acknowledged acknowledged = new Acknowledged(0, LogTree.EMPTY);

    Server(int number, Scope scope, LogTree logs) {
        this.self = NodeId.of(number);
        this.scope = scope;
        this.logs = logs;
        durable = scope.disk(number - 1);
        written = durable.copy();
        core = newCore();
    }

    private RaftCore newCore() {
        return new RaftCore(self, scope.settings(), durable.stored(self, scope.membership()), CONSTANT_RANDOM, now);
    }

    // --- events ---

    void handle(int event, Messages messages) {
        switch (event) {
            case Event.CRASH -> restart();
            case Event.PROCESS_READY -> processReadies();
            default -> {
                if (Event.isSync(event)) {
                    sync(Event.writesOf(event));
                } else {
                    step(inputOf(event, messages));
                }
                inputsSinceReady++;
                if (inputsSinceReady >= scope.inputsPerReady()) {
                    processReadies();
                }
            }
        }
    }

    private Input inputOf(int event, Messages messages) {
        if (Event.isArrival(event)) {
            return new Input.Received(messages.get(Event.messageOf(event)));
        }
        if (Event.isProposal(event)) {
            byte[] command = ("c" + Event.proposalOf(event)).getBytes(StandardCharsets.UTF_8);
            return new Input.Proposed(Event.proposalOf(event), List.of(command));
        }
        now = event == Event.MIN_TIMEOUT_PASSED
                ? now + scope.settings().electionTimeoutNanos()
                : core.nextDeadlineNanos();
        return new Input.TimePassed(now);
    }

    /** "A leader … only commits log entries from the leader's current term by counting replicas" (section 3.6.2). */
    private void step(Input input) {
        long committed = core.commitIndex();
        core.step(input);
        boolean leaderCommitted = core.commitIndex() > committed && core.role() == RaftRole.LEADER;
        if (leaderCommitted && core.termAt(core.commitIndex()) != core.currentTerm()) {
            throw new Violation("S8: " + self + " leads term " + core.currentTerm() + " and commits "
                    + core.commitIndex() + " of term " + core.termAt(core.commitIndex()));
        }
    }

    private void restart() {
        unsynced.clear();
        written = durable.copy();
        appliedIndex = durable.baseIndex();
        lastReadyNumber = 0;
        inputsSinceReady = 0;
        core = newCore();
    }

    // --- the simulated runtime ---

    private void processReadies() {
        inputsSinceReady = 0;
        while (core.hasReady()) {
            Ready ready = core.takeReady();
            lastReadyNumber = ready.number();
            ready.messages().forEach(this::checkAndSend);
            ready.hardState().ifPresent(written::write);
            ready.entries().forEach(this::write);
            checkCommitted(ready);
            ready.loads().forEach(this::load);
            if (scope.behaviour() == RuntimeBehaviour.SENDS_BEFORE_SYNC) {
                ready.messagesAfterSync().forEach(this::checkAndSend);
            }
            if (ready.mustSync() || !unsynced.isEmpty()) {
                unsynced.add(ready);
                if (scope.behaviour() == RuntimeBehaviour.REPORTS_DURABLE_TOO_EARLY) {
                    step(new Input.Persisted(ready.number()));
                }
            } else if (scope.behaviour() != RuntimeBehaviour.SENDS_BEFORE_SYNC) {
                ready.messagesAfterSync().forEach(this::checkAndSend);
            }
        }
        if (core.lastIndex() != written.lastIndex()) {
            throw new Violation("D6: " + self + " ends at " + core.lastIndex() + ", its log at " + written.lastIndex());
        }
    }

    /** Loads old entries immediately; a restarted server no longer has them in memory. */
    private void load(Load wanted) {
        Load.Entries load = (Load.Entries) wanted; // snapshots are not explored
        List<EntryRun> runs = durable.read(load.fromIndex(), load.toIndex(), load.maxBytes());
        step(new Input.Loaded(load.follower(), runs));
    }

    /** "No append … removes or replaces an index that is committed or applied." */
    private void write(EntryRun run) {
        if (run.firstIndex() <= appliedIndex) {
            throw new Violation("D5: " + self + " overwrites " + run + " but has committed " + appliedIndex);
        }
        written.write(run);
    }

    /**
     * Checks the entries that a Ready reports as committed. They may begin after a gap: a restarted core does not have
     * the earlier entries in memory, and the runtime reads those from the disk.
     */
    private void checkCommitted(Ready ready) {
        List<EntryRun> runs = ready.committed();
        long next = runs.isEmpty()
                ? ready.commitIndex() + 1
                : Math.max(appliedIndex + 1, runs.get(0).firstIndex());
        for (EntryRun run : runs) {
            boolean matchesLog = run.firstIndex() <= next;
            for (; matchesLog && next <= Math.min(run.lastIndex(), ready.commitIndex()); next++) {
                matchesLog = run.entry(next).equals(written.entry(next));
            }
            if (!matchesLog) {
                throw new Violation(
                        "S5: " + self + " applies " + run + " as " + next + " but has " + logs.text(logs.of(written)));
            }
        }
        if (ready.commitIndex() < appliedIndex || next != ready.commitIndex() + 1) {
            throw new Violation(
                    "S5: " + self + " applies " + runs + " for " + appliedIndex + " to " + ready.commitIndex());
        }
        appliedIndex = ready.commitIndex();
    }

    private void sync(int writes) {
        List<Ready> batch = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            Ready ready = unsynced.remove();
            batch.add(ready);
            ready.hardState().ifPresent(this::persist);
            ready.entries().forEach(durable::write);
        }
        if (durable.hardState().currentTerm() == acknowledged.term
                && !logs.isPrefix(acknowledged.logId, logs.of(durable))) {
            throw new Violation("D4: " + self + " acknowledged " + logs.text(acknowledged.logId) + " in term "
                    + acknowledged.term + " and overwrites it with " + logs.text(logs.of(durable)));
        }
        for (int i = 0; i < batch.size() && scope.behaviour() != RuntimeBehaviour.SENDS_BEFORE_SYNC; i++) {
            long overwrittenFrom = TestServer.lowestIndexWritten(batch.subList(i + 1, batch.size()));
            for (AfterSync message : batch.get(i).messagesAfterSync()) {
                if (TestServer.isStillValid(message, overwrittenFrom, durable)) {
                    checkAndSend(message);
                }
            }
        }
        step(new Input.Persisted(batch.get(batch.size() - 1).number()));
    }

    private void persist(HardState next) {
        HardState before = durable.hardState();
        boolean changesVote = next.currentTerm() == before.currentTerm()
                && before.votedFor().isPresent()
                && !next.votedFor().equals(before.votedFor());
        if (next.currentTerm() < before.currentTerm()) {
            throw new Violation("D1: the term of " + self + " goes back from " + before + " to " + next);
        }
        if (changesVote) {
            throw new Violation("D2: " + self + " votes twice: " + before + ", then " + next);
        }
        boolean forgets = scope.behaviour() == RuntimeBehaviour.FORGETS_VOTES;
        durable.write(forgets ? new HardState(next.currentTerm(), Optional.empty()) : next);
    }

    /** Checks that the message reports no state that a crash could undo (section 3.8), and sends it. */
    private void checkAndSend(Message message) {
        HardState onDisk = durable.hardState();
        boolean isDurable = !(message instanceof AfterSync afterSync) || TestServer.isDurable(afterSync, durable);
        if (message instanceof AppendEntriesAccepted accepted) {
            recordAcknowledgement(accepted);
        }
        if (!isDurable && scope.checksAcknowledgements()) {
            throw new Violation("D3: " + self + " sends " + message + " but its disk has " + onDisk + " "
                    + logs.text(logs.of(durable)));
        }
        sent.add(message);
    }

    private void recordAcknowledgement(AppendEntriesAccepted accepted) {
        int logId = logs.upTo(logs.of(durable), accepted.matchIndex());
        boolean extendsEarlier =
                accepted.term() > acknowledged.term || logs.length(logId) > logs.length(acknowledged.logId);
        if (accepted.term() >= acknowledged.term && extendsEarlier) {
            acknowledged = new Acknowledged(accepted.term(), logId);
        }
    }

    // --- state and outputs ---

    RaftCore core() {
        return core;
    }

    TestDisk durable() {
        return durable;
    }

    TestDisk written() {
        return written;
    }

    /** How many Readies wait for the disk. */
    int pendingWrites() {
        return unsynced.size();
    }

    /** Whether inputs were stepped whose Ready has not been processed yet. */
    boolean hasUnprocessedInputs() {
        return inputsSinceReady > 0;
    }

    /** Whether the minimum election timeout can pass before the server's own timer fires. */
    boolean canLoseLeaderContact() {
        boolean timerIsLater = core.nextDeadlineNanos() - now > scope.settings().electionTimeoutNanos();
        return scope.usesPreVote() && (timerIsLater || core.role() == RaftRole.LEADER);
    }

    /** Returns the messages sent since the last call. */
    List<Message> takeSent() {
        List<Message> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    /** Describes all state that determines the server's future behaviour and the checks on it. */
    String canonicalText(Renaming renaming) {
        Ready oldest = unsynced.peek();
        CanonicalText.Origin origin = new CanonicalText.Origin(
                now,
                oldest == null ? lastReadyNumber + 1 : oldest.number(),
                scope.settings().electionTimeoutNanos(),
                !scope.usesPreVote());
        StringBuilder text = new StringBuilder(CanonicalText.of(core, renaming, origin));
        text.append(CanonicalText.of(durable.hardState(), renaming)).append(logs.text(logs.of(durable)));
        text.append(CanonicalText.of(written.hardState(), renaming)).append(logs.text(logs.of(written)));
        for (Ready ready : unsynced) {
            text.append(CanonicalText.of(ready.hardState(), renaming))
                    .append(CanonicalText.of(ready.entries(), renaming));
            text.append(CanonicalText.of(ready.messagesAfterSync(), renaming));
        }
        text.append(inputsSinceReady).append(' ').append(appliedIndex);
        boolean inCurrentTerm = acknowledged.term == durable.hardState().currentTerm();
        return text.append(inCurrentTerm ? logs.text(acknowledged.logId) : "").toString();
    }
}
