package io.balsa.raft;

import io.balsa.raft.OpenCommand.Phase;
import io.balsa.raft.internal.shared.support.LargeCommandLimiter;
import io.balsa.raft.internal.shared.support.OverloadDetector;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a session whose outcome its client does not know, and the numbers of those to come. Safe for use by many
 * threads; calls nothing that is not ours, so that no lock is held meanwhile.
 *
 * <p>The cluster accepts a <i>window</i> of {@link RaftSession#MAX_UNACKNOWLEDGED} numbers, counted from the oldest open command. A
 * command beyond it is queued with its number. One thread at a time drains the queue, so that the commands leave in order, and so that
 * a command that completes at once does not send the next one recursively (ADR 151).
 */
final class OpenCommands {

    private final Map<Long, OpenCommand> open = new LinkedHashMap<>(); // inserted in sequence order
    private final NavigableSet<Long> queued = new TreeSet<>();
    private final LargeCommandLimiter turns = new LargeCommandLimiter();
    private final OverloadDetector harm = new OverloadDetector();
    private final Runnable onGaveUpLate = this::onCallerGaveUp;
    private long queuedBytes;
    // Counted apart, so that one such command neither fills the queue nor needs an empty one.
    private long queuedOversizedBytes;
    private volatile @Nullable SessionQueues shared; // null until a request has reached a node of this process
    private long nextSequence;
    private long abandonedUpTo; // the last command that has lost its place to a new one
    private long firstSparedSequence; // the first command that arrived during the current draining
    private boolean isDraining;
    private boolean hasMissedDeadline; // since the queue was last empty; until then, every command may still be in time
    private volatile boolean ended;

    /** Starts with the commands that an earlier incarnation of the session left open, if any. */
    OpenCommands(long nextSequence, SortedMap<Long, byte[]> leftBehind) {
        if (nextSequence < 1) {
            throw new IllegalArgumentException("sequence numbers start at 1, not " + nextSequence);
        }
        this.nextSequence = nextSequence;
        SortedMap<Long, byte[]> ascending = new TreeMap<>();
        ascending.putAll(leftBehind);
        ascending.forEach((sequence, command) -> {
            if (sequence < 1 || sequence >= nextSequence) {
                throw new IllegalArgumentException("command " + sequence + " is not one of 1 to " + (nextSequence - 1));
            }
            open.put(sequence, OpenCommand.leftBehind(sequence, command.clone()));
        });
    }

    /** Gives a command the next number, and marks it as in flight or queued. Empty if it can be neither. */
    synchronized Optional<OpenCommand> add(byte[] command) {
        makePlaceFor(nextSequence);
        boolean isQueued = !isInWindow(nextSequence) || !queued.isEmpty() || isDraining;
        long heldBytes = LargeCommandLimiter.isOversized(command) ? queuedOversizedBytes : queuedBytes;
        boolean isFull = heldBytes > 0 && heldBytes + queuedBytesOf(command) > SessionQueues.MAX_SESSION_BYTES;
        SessionQueues limits = shared;
        boolean hasPlace = isInWindow(nextSequence); // which other sessions cannot take away
        if (isFull || (limits != null && !hasPlace && !limits.admits(allQueuedBytes(), queuedBytesOf(command)))) {
            if (limits != null && limits.limitsDelay() && isWindowLate()) {
                harm.onFull(open.size());
            }
            return Optional.empty();
        }
        // A large command's wait for its turn stands in for retries, which have no such limit either.
        BooleanSupplier isLate = limits == null || (hasPlace && LargeCommandLimiter.isOversized(command))
                ? SessionQueues.NEVER_LATE
                : limits.beginWait();
        CommandFuture answer = new CommandFuture(isLate, onGaveUpLate);
        if (!hasPlace && answer.canBeLate() && isWindowLate()) {
            harm.onLate(open.size());
        }
        return Optional.of(
                put(OpenCommand.first(nextSequence++, command, isQueued ? Phase.QUEUED : Phase.IN_FLIGHT, answer)));
    }

    private synchronized void onCallerGaveUp() {
        harm.onCallerGaveUp(open.size());
    }

    /**
     * Whether this command would miss its caller's deadline, or is late in an overloaded session. Also reports a late command to the harm
     * rule, which has no timer.
     */
    synchronized boolean isTooLate(OpenCommand command) {
        boolean isLate = command.answer().isLate();
        if (isLate) {
            harm.onLate(open.size());
        }
        return (isLate && harm.isHarmful())
                || (hasMissedDeadline
                        ? command.answer().missesDeadline(0)
                        : command.answer().isPastDeadline());
    }

    /** Whether the oldest command in the window that has a time limit is late. */
    private boolean isWindowLate() {
        return open.values().stream()
                .limit(RaftSession.MAX_UNACKNOWLEDGED)
                .map(OpenCommand::answer)
                .filter(CommandFuture::canBeLate)
                .limit(1)
                .anyMatch(CommandFuture::isLate);
    }

    private OpenCommand oldest() {
        return open.values().iterator().next();
    }

    /** Whether the draining thread should refuse this command. It spares later arrivals, which could otherwise keep it busy without end. */
    synchronized boolean isOverdue(OpenCommand command) {
        return command.sequence() < firstSparedSequence && isTooLate(command);
    }

    /** Adopts the limits of the node that a request has reached, and moves the queue's bytes to that node's budget. */
    void onReached(SessionQueues limits) {
        if (limits.equals(shared)) {
            return;
        }
        synchronized (this) {
            resizeShared(allQueuedBytes(), 0);
            shared = limits;
            harm.useClock(limits.clock());
            resizeShared(0, allQueuedBytes());
        }
    }

    private void resizeShared(long oldBytes, long newBytes) {
        SessionQueues limits = shared;
        if (limits != null) {
            limits.onResized(oldBytes, newBytes);
        }
    }

    private long allQueuedBytes() {
        return queuedBytes + queuedOversizedBytes;
    }

    private OpenCommand put(OpenCommand command) {
        open.put(command.sequence(), command);
        if (command.phase() == Phase.QUEUED) {
            queued.add(command.sequence());
            count(command.command(), 1);
        }
        return command;
    }

    private void count(byte[] command, int sign) {
        resizeShared(allQueuedBytes(), allQueuedBytes() + sign * queuedBytesOf(command));
        if (LargeCommandLimiter.isOversized(command)) {
            queuedOversizedBytes += sign * queuedBytesOf(command);
        } else {
            queuedBytes += sign * queuedBytesOf(command);
        }
    }

    /** Whether a command in the window may be sent now. Otherwise {@link #dequeue} returns it in its turn. */
    synchronized boolean takesTurn(OpenCommand command) {
        return turns.tryTake(command.sequence(), command.command().length);
    }

    private static long queuedBytesOf(byte[] command) {
        return (long) command.length + SessionQueues.COMMAND_OVERHEAD_BYTES;
    }

    /** Whether the cluster would accept this number now. Once true, it stays true. */
    synchronized boolean isInWindow(long sequence) {
        return sequence - acknowledgedUpTo() <= RaftSession.MAX_UNACKNOWLEDGED;
    }

    /**
     * Abandons the commands that keep a new one out of the window, and that no retry is going to settle. A command that was queued already is
     * refused instead, so that an import can still resolve all that it has sent.
     */
    private void makePlaceFor(long sequence) {
        while (isBlocked(sequence)) {
            abandonedUpTo = oldest().sequence();
            open.remove(abandonedUpTo);
        }
    }

    /** Whether the session may have abandoned this command by itself. */
    private boolean hasLostItsPlace(long sequence) {
        return sequence >= 1 && sequence <= abandonedUpTo;
    }

    /** Whether a command whose retries have ended keeps this number out of the window. */
    private boolean isBlocked(long sequence) {
        return !isInWindow(sequence) && oldest().phase() == Phase.LEFT_BEHIND;
    }

    /** Whether the calling thread has become the one that drains. It must then {@link #dequeue} until nothing is returned. */
    synchronized boolean startDraining() {
        if (isDraining || (queued.isEmpty() && !turns.hasWaiting())) {
            return false;
        }
        isDraining = true;
        firstSparedSequence = nextSequence;
        return true;
    }

    /** Takes the first queued command if it can be sent now, is overdue, or has nothing to wait for. Otherwise ends the draining. */
    synchronized Optional<OpenCommand> dequeue() {
        for (OptionalLong next = turns.next(); next.isPresent(); next = turns.next()) {
            OpenCommand found = get(next.getAsLong());
            if (!found.answer().isDone()) {
                return Optional.of(found);
            }
            turns.release(found.sequence());
            withdraw(found);
        }
        while (!queued.isEmpty()) {
            long first = queued.first();

            if (!ended && !isInWindow(first) && !isBlocked(first) && !isOverdue(get(first))) {
                break;
            }
            if (!withdrawIfCancelled(first)) {
                return Optional.of(put(unqueue(first).inFlight()));
            }
        }
        stopDraining();
        return Optional.empty();
    }

    synchronized void stopDraining() {
        isDraining = false;
    }

    /** Takes a command out of the queue if its caller has completed its future, and returns whether it did. */
    synchronized boolean withdrawIfCancelled(long sequence) {
        if (!queued.contains(sequence) || !get(sequence).answer().isDone()) {
            return false;
        }
        withdraw(unqueue(sequence));
        return true;
    }

    private void withdraw(OpenCommand command) {
        long sequence = command.sequence();
        if (command.mayBeApplied()) {
            open.put(sequence, OpenCommand.leftBehind(sequence, command.command()));
        } else {
            open.remove(sequence);
        }
    }

    private OpenCommand unqueue(long sequence) {
        OpenCommand found = get(sequence);
        queued.remove(sequence);
        hasMissedDeadline =
                !queued.isEmpty() && (hasMissedDeadline || found.answer().isPastDeadline());
        count(found.command(), -1);
        return found;
    }

    /** The future of the command that keeps this number out of the window, or from its turn, if any. */
    synchronized Optional<OwnedFuture<Applied>> awaitedBy(long sequence) {
        OptionalLong ahead = turns.awaitedBy(sequence);
        if (ahead.isPresent()) {
            return Optional.of(get(ahead.getAsLong()).answer());
        }
        return isInWindow(sequence) ? Optional.empty() : Optional.of(oldest().answer());
    }

    /** The session was ended or has expired, so queued commands have nothing to wait for. */
    synchronized void end() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    /** The open command with this number. */
    synchronized OpenCommand get(long sequence) {
        OpenCommand found = open.get(sequence);
        if (found == null) {
            throw new IllegalArgumentException("command " + sequence + " is already resolved or does not exist");
        }
        return found;
    }

    /** A command's pending result, and the command itself if the caller must start it. */
    record Resolution(CompletableFuture<Applied> result, Optional<OpenCommand> toStart) {}

    /** Marks a command as in flight or queued again, unless it is either already. */
    synchronized Resolution again(long sequence) {
        if (hasLostItsPlace(sequence)) {
            var lost = new OutcomeUnknownException("the session has forgotten command " + sequence + ", because "
                    + RaftSession.MAX_UNACKNOWLEDGED + " later ones needed its place; resolve a command sooner");
            return new Resolution(CompletableFuture.failedFuture(lost), Optional.empty());
        }
        withdrawIfCancelled(sequence); // the caller may be in a callback that runs before the session's own
        OpenCommand found = get(sequence);
        if (found.phase() == Phase.LEFT_BEHIND) {
            OpenCommand next = put(found.again(isInWindow(sequence) ? Phase.IN_FLIGHT : Phase.QUEUED));
            return new Resolution(next.answer(), Optional.of(next));
        }
        if (found.phase() == Phase.IN_FLIGHT && found.answer().isDone()) {
            put(found.again(Phase.IN_FLIGHT)); // the first caller has cancelled, so the retry needs a new future
        }
        return new Resolution(get(sequence).answer(), Optional.empty());
    }

    /** No attempt of this command is under way any more, and it may be in a log. Returns the future to fail. */
    synchronized CommandFuture giveUp(long sequence) {
        OpenCommand found = get(sequence);
        turns.release(sequence);
        open.put(sequence, OpenCommand.leftBehind(sequence, found.command()));
        return found.answer();
    }

    /** The outcome of this command is known. Returns the future to complete. */
    synchronized CommandFuture settle(long sequence) {
        OpenCommand found = get(sequence);
        turns.release(sequence);
        open.remove(sequence);
        return found.answer();
    }

    /** Forgets a command that is not under way. */
    synchronized void abandon(long sequence) {
        if (!hasLostItsPlace(sequence) && get(sequence).phase() != Phase.LEFT_BEHIND) {
            throw new IllegalStateException("command " + sequence + " is in flight");
        }
        open.remove(sequence);
    }

    /** The outcome of all commands up to this number is known. */
    synchronized long acknowledgedUpTo() {
        return (open.isEmpty() ? nextSequence : open.keySet().iterator().next()) - 1;
    }

    /** The number that the next command gets. */
    synchronized long nextSequence() {
        return nextSequence;
    }

    /** All of them, by number, copied. */
    synchronized SortedMap<Long, byte[]> all() {
        SortedMap<Long, byte[]> copy = new TreeMap<>();
        open.forEach((sequence, command) -> copy.put(sequence, command.command().clone()));
        return copy;
    }
}
