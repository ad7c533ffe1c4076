package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.Outcome;
import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.RegisterModel;
import io.balsa.raft.testkit.linearizability.Verdict;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records client operations for the linearizability checker. Unlike the {@link Ledger}, the checker does not rely on
 * log indexes, so the two check each other.
 *
 * <p>The checker gets the log order as a hint: a command comes at its index, and a read after the index whose state it
 * saw. Every run verifies this order, and searches for another one only if the log order is not a valid linearization.
 * To test the checker itself, some runs search without the hint.
 *
 * <p>Commands with unknown outcomes make the search slow. Such a command therefore counts as completed when a state
 * machine first applies it. If no state machine applies it, it is left out, so that a read of its value is a violation.
 * If only some of several equal commands were applied, these are assumed to be the ones that were proposed first.
 */
final class RegisterHistory {

    private static final long MAX_STEPS = 5_000_000;
    // The search without a hint gets fewer steps, because a valid order is already known to exist.
    private static final long MAX_STEPS_WITHOUT_HINT = 200_000;

    /**
     * Commands with equal bytes: their ids in proposal order, and the log indexes that no acknowledgement accounts for.
     */
    private record EqualCommands(List<Long> ids, SortedSet<Long> indexes) {}

    private final History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
    private final Set<Long> pendingReads = new TreeSet<>();
    private final Set<Long> pendingCommands = new TreeSet<>(); // not yet completed or failed in the history
    private final Map<ByteBuffer, EqualCommands> byBytes = new LinkedHashMap<>();
    private final Map<Long, EqualCommands> byId = new HashMap<>(); // by command id; never iterated
    // results of applied commands; never iterated
    private final Map<Long, RegisterModel.Output> applied = new HashMap<>();
    // commands whose outcome the client does not know; never iterated
    private final Set<Long> unknown = new HashSet<>();
    private long operations;

    /** A client may time out and continue while an operation is pending, so each operation is a separate process. */
    private long invoke(int client, RegisterModel.Input input, long nowNanos) {
        long id = history.invoke("client " + client + ", operation " + ++operations, input, nowNanos);
        if (input instanceof RegisterModel.Get) {
            pendingReads.add(id);
        }
        return id;
    }

    /** Associates an operation with its command. */
    void setCommand(long id, byte[] command) {
        pendingCommands.add(id);
        EqualCommands equal = byBytes.computeIfAbsent(
                ByteBuffer.wrap(command), _ -> new EqualCommands(new ArrayList<>(1), new TreeSet<>()));
        equal.ids.add(id);
        byId.put(id, equal);
    }

    /** Records the first application of this command on any server. */
    void onApplied(Command command, RegisterModel.Output output, long nowNanos) {
        EqualCommands equal = byBytes.get(ByteBuffer.wrap(command.data()));
        if (equal == null) {
            return;
        }
        if (equal.ids.size() > 1) {
            equal.indexes.add(command.index());
            return;
        }
        long id = equal.ids.getFirst();
        applied.put(id, output);
        history.guess(id, commandOrderAt(command.index()));
        completeIfAppliedAndUnknown(id, nowNanos);
    }

    private static long commandOrderAt(long index) {
        return 2 * index;
    }

    private static long readOrderAfter(long index) {
        return 2 * index + 1;
    }

    private void completeIfAppliedAndUnknown(long id, long nowNanos) {
        RegisterModel.Output output = applied.get(id);
        if (output != null && unknown.contains(id) && pendingCommands.contains(id)) {
            complete(id, output, nowNanos);
        }
    }

    long beginPut(int client, String key, String value, long nowNanos) {
        return invoke(client, new RegisterModel.Put(key, value), nowNanos);
    }

    long beginDelete(int client, String key, long nowNanos) {
        return invoke(client, new RegisterModel.Delete(key), nowNanos);
    }

    long beginCas(ClientOperation call, String key, String expected, String value) {
        return invoke(
                call.client(), new RegisterModel.Cas(key, valueOf(expected), Optional.of(value)), call.nowNanos());
    }

    long beginGet(int client, String key, long nowNanos) {
        return invoke(client, new RegisterModel.Get(key), nowNanos);
    }

    /**
     * Records that a command was acknowledged at this index.
     *
     * @param swapped for a compare-and-set, whether it succeeded
     */
    void completeWrite(long id, long index, Optional<Boolean> swapped, long nowNanos) {
        RegisterModel.Output output =
                swapped.isPresent() ? new RegisterModel.Swapped(swapped.get()) : new RegisterModel.Done();
        EqualCommands equal = byId.get(id);
        if (equal != null && pendingCommands.contains(id)) {
            equal.indexes.remove(index);
            history.guess(id, commandOrderAt(index));
            complete(id, output, nowNanos);
        }
    }

    /** Records that a read saw this value at this index. */
    void completeRead(long id, String value, long index, long nowNanos) {
        history.guess(id, readOrderAfter(index));
        complete(id, new RegisterModel.Value(valueOf(value)), nowNanos);
    }

    private void complete(long id, RegisterModel.Output output, long nowNanos) {
        pendingReads.remove(id);
        pendingCommands.remove(id);
        history.complete(id, output, nowNanos);
    }

    /** Records that an operation was refused, or that its outcome is unknown. */
    void fail(long id, Outcome outcome, long nowNanos) {
        boolean read = pendingReads.remove(id);
        boolean certain = outcome == Outcome.NOT_APPLIED;
        if (read || (certain && pendingCommands.remove(id))) {
            history.failed(id);
        } else if (!certain) {
            unknown.add(id);
            completeIfAppliedAndUnknown(id, nowNanos);
        }
    }

    /**
     * Checks that the history is linearizable (R1). The log order is tried first.
     *
     * @param searchWithoutHint whether to search even if the log order is valid
     * @throws Violation if the history is not linearizable, or the search reached its step limit
     */
    void check(boolean searchWithoutHint) {
        pendingReads.forEach(history::failed); // a read without a reply constrains nothing
        byBytes.values().forEach(this::assignIndexes);
        Verdict verdict = LinearizabilityChecker.check(history, new RegisterModel(), MAX_STEPS);
        if (!(verdict instanceof Verdict.Linearizable)) {
            throw new Violation("R1", verdict.explanation());
        }
        if (searchWithoutHint
                && LinearizabilityChecker.search(history, new RegisterModel(), MAX_STEPS_WITHOUT_HINT)
                        instanceof Verdict.NotLinearizable disagreement) {
            throw new Violation(
                    "R1", "the log order explains all results, but the checker reports: " + disagreement.explanation());
        }
    }

    /**
     * Assigns log indexes to equal commands in the order of their invocation. The commands that are left without an
     * index were not applied.
     */
    private void assignIndexes(EqualCommands equal) {
        Iterator<Long> unassigned = equal.indexes.iterator();
        for (long id : equal.ids) {
            if (!pendingCommands.contains(id) || applied.containsKey(id)) {
                continue;
            }
            if (unassigned.hasNext()) {
                history.guess(id, commandOrderAt(unassigned.next()));
            } else {
                history.failed(id);
            }
        }
    }

    private static Optional<String> valueOf(String value) {
        return value.equals(Registers.ABSENT) ? Optional.empty() : Optional.of(value);
    }
}
