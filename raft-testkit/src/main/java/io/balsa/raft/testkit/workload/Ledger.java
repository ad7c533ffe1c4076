package io.balsa.raft.testkit.workload;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A record of the applied commands by index. The ledger checks the results that clients receive against this order. A
 * history is linearizable if every operation takes effect at its index and the indexes agree with real time. The ledger
 * also checks that all state machines return the same result for a command.
 */
public final class Ledger {

    private record Entry(int server, ByteBuffer command, ByteBuffer result) {}

    /** Counts the proposals of one command and their outcomes. Several proposals may have equal bytes. */
    private static final class Tally {
        private int applied;
        private int acknowledged;
        private int unresolved; // pending, or with an unknown outcome
    }

    private final Function<byte[], String> format;
    private final List<@Nullable Entry> entries = new ArrayList<>(); // by index, from 1
    private final Map<ByteBuffer, Tally> tallies = new LinkedHashMap<>();
    private final OutcomeCounts outcomes = new OutcomeCounts();
    private Consumer<Supplier<String>> trace = _ -> {};
    private Optional<Violation> violation = Optional.empty();
    private boolean forked;
    private long highestSeenIndex; // the highest index that a completed client operation has observed

    /**
     * Creates an empty ledger.
     *
     * @param format formats a command for messages
     */
    public Ledger(Function<byte[], String> format) {
        this.format = format;
    }

    /** Sets the receiver of trace lines about client requests and results. */
    public void traceTo(Consumer<Supplier<String>> sink) {
        trace = sink;
    }

    /** Adds a line to the trace. */
    void log(Supplier<String> line) {
        trace.accept(line);
    }

    /** The counts of client outcomes. */
    public OutcomeCounts outcomes() {
        return outcomes;
    }

    /** The violation found in a client's result. It is stored because a future swallows what its callbacks throw. */
    public Optional<Violation> violation() {
        return violation;
    }

    /** Runs a check of a client's result, and stores any violation. */
    public void runRecordingViolation(Runnable check) {
        try {
            check.run();
        } catch (Violation found) {
            keepFirst(found);
        } catch (RuntimeException | AssertionError e) {
            keepFirst(new Violation("A1", "uncaught exception while checking a reply: " + e, e));
        }
    }

    /**
     * Wraps a future's handler in {@link #runRecordingViolation}. The result is meant for
     * {@code CompletableFuture.handle}. The alternative, {@code whenComplete}, is slower because it creates a second
     * exception for each failure.
     */
    <T> BiFunction<T, @Nullable Throwable, Boolean> checking(BiConsumer<T, @Nullable Throwable> handler) {
        return (result, failure) -> {
            runRecordingViolation(() -> handler.accept(result, failure));
            return failure == null;
        };
    }

    private void keepFirst(Violation found) {
        violation = violation.isPresent() ? violation : Optional.of(found);
    }

    private @Nullable Entry entry(long index) {
        return index <= entries.size() && index > 0 ? entries.get((int) index - 1) : null;
    }

    /**
     * Records a state machine's result for a command.
     *
     * @return whether this is the first state machine to apply it
     * @throws Violation if another state machine returned a different result
     */
    public boolean onApplied(int server, Command command, byte[] result) {
        Entry known = entry(command.index());
        if (known == null) {
            while (entries.size() < command.index()) {
                entries.add(null);
            }
            byte[] data = command.data();
            entries.set(
                    (int) command.index() - 1,
                    new Entry(server, ByteBuffer.wrap(data), ByteBuffer.wrap(result.clone())));
            tally(data).applied++;
            return true;
        }
        if (!known.result.equals(ByteBuffer.wrap(result))) {
            throw new Violation(
                    "S5",
                    "state machines diverge at index " + command.index() + ", command " + format.apply(command.data())
                            + ": server " + known.server + " returned " + ByteFormat.of(bytes(known.result))
                            + ", server " + server + " " + ByteFormat.of(result));
        }
        return false;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private Tally tally(byte[] command) {
        return tallies.computeIfAbsent(ByteBuffer.wrap(command), _ -> new Tally());
    }

    // --- clients ---

    /** The lowest index that an operation may observe if it starts now. */
    public long minVisibleIndex() {
        return highestSeenIndex;
    }

    /** Records a proposal, and returns {@link #minVisibleIndex}. The array must not be modified afterwards. */
    public long propose(byte[] command) {
        tally(command).unresolved++;
        trace.accept(() -> "propose " + format.apply(command));
        return minVisibleIndex();
    }

    /** Proposes a command to a node, and checks the outcome. */
    public CompletableFuture<Applied> propose(RaftNode node, byte[] command) {
        long minIndex = propose(command);
        return node.propose(command.clone())
                .whenComplete((Applied applied, @Nullable Throwable failure) -> runRecordingViolation(() -> {
                    if (failure == null) {
                        onAcknowledged(minIndex, command, applied);
                    } else {
                        onFailed(command, failure);
                    }
                }));
    }

    /**
     * Checks an acknowledged command. It must have been applied after {@code minIndex}, which {@link #propose}
     * returned.
     */
    public void onAcknowledged(long minIndex, byte[] command, Applied applied) {
        outcomes.count(OutcomeCounts.Kind.ACKNOWLEDGED);
        trace.accept(() -> format.apply(command) + " is acknowledged at " + applied.index() + ", with the result "
                + ByteFormat.of(applied.result()));
        Tally tally = tally(command);
        tally.unresolved--;
        tally.acknowledged++;
        Entry entry = entry(applied.index());
        if (entry == null || !entry.command.equals(ByteBuffer.wrap(command))) {
            throw new Violation(
                    "R6",
                    format.apply(command) + " was acknowledged at " + applied.index() + ", where "
                            + (entry == null ? "nothing" : format.apply(bytes(entry.command))) + " was applied");
        }
        if (!entry.result.equals(ByteBuffer.wrap(applied.result()))) {
            throw new Violation("R6", format.apply(command) + " got the result of another command");
        }
        if (applied.index() <= minIndex) {
            throw new Violation(
                    "R1",
                    format.apply(command) + " took effect at " + applied.index() + " after " + minIndex
                            + " had been seen");
        }
        highestSeenIndex = Math.max(highestSeenIndex, applied.index());
    }

    /** Checks a linearizable read that saw the state at this index. */
    public void onRead(long minIndex, long index) {
        outcomes.count(OutcomeCounts.Kind.READ);
        trace.accept(() -> "a read sees the state at " + index);
        if (index < minIndex) {
            throw new Violation("R1", "a read saw the state at " + index + " after " + minIndex + " had been seen");
        }
        highestSeenIndex = Math.max(highestSeenIndex, index);
    }

    /** Records a command that was refused, or whose outcome is unknown. */
    public void onFailed(byte[] command, Throwable failure) {
        trace.accept(() -> format.apply(command) + " fails: " + failure.getMessage());
        requireRaftException(failure);
        if (outcomeOf(failure) == Outcome.UNKNOWN) {
            outcomes.count(OutcomeCounts.Kind.UNKNOWN);
        } else {
            outcomes.count(OutcomeCounts.Kind.REFUSED);
            if (commandFailure(failure).isEmpty()) { // a failed command has reached the state machine
                tally(command).unresolved--;
            }
        }
    }

    /**
     * Checks that a request failed with one of the library's exceptions. Any other exception is an internal error (A1).
     */
    public static void requireRaftException(Throwable failure) {
        if (raftException(failure).isEmpty()) {
            throw new Violation("A1", "a client got an unexpected exception: " + failure, failure);
        }
    }

    /** The outcome of an operation that failed with this exception. */
    public static Outcome outcomeOf(Throwable failure) {
        return raftException(failure).map(RaftException::outcome).orElse(Outcome.UNKNOWN);
    }

    /** The state machine's exception, if it has failed the command. */
    public static Optional<CommandFailedException> commandFailure(Throwable failure) {
        return raftException(failure)
                .map(Throwable::getCause)
                .filter(CommandFailedException.class::isInstance)
                .map(CommandFailedException.class::cast);
    }

    /** Unwraps the library's exception from a future's failure. */
    public static Optional<RaftException> raftException(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RaftException exception ? Optional.of(exception) : Optional.empty();
    }

    /**
     * Checks at the end of a run that no refused command took effect, and that no command was lost or applied twice
     * (R5, R6).
     */
    public void finish() {
        tallies.forEach((command, tally) -> {
            if (tally.applied < tally.acknowledged || tally.applied > tally.acknowledged + tally.unresolved) {
                throw new Violation(
                        "R6",
                        format.apply(bytes(command)) + " was applied " + tally.applied + " times, acknowledged "
                                + tally.acknowledged + " times, and had an unknown outcome " + tally.unresolved
                                + " times");
            }
        });
    }

    /** Forgets the commands after this index, which a forced membership may lose. Their outcomes become unknown. */
    void forgetAfter(long index) {
        forked = true;
        while (entries.size() > index || (!entries.isEmpty() && entry(entries.size()) == null)) {
            Entry lost = entries.removeLast();
            if (lost != null) {
                Tally tally = tally(bytes(lost.command));
                tally.applied--;
                if (tally.acknowledged > 0) {
                    tally.acknowledged--;
                    tally.unresolved++;
                }
            }
        }
        highestSeenIndex = Math.min(highestSeenIndex, entries.size());
    }

    /**
     * After a forced membership, checks that a state machine neither skips nor replaces a command that had to survive (R6). Until then
     * the oracle checks this.
     *
     * @param lastIndex the index of the last command that the state machine has applied
     */
    void requireNoLoss(int server, long lastIndex, Command next) {
        for (long index = lastIndex + 1; forked && index <= next.index(); index++) {
            Entry kept = entry(index);
            if (kept != null && (index < next.index() || !kept.command.equals(ByteBuffer.wrap(next.data())))) {
                throw new Violation(
                        "R6", "server " + server + " has lost " + format.apply(bytes(kept.command)) + " at " + index);
            }
        }
    }
}
