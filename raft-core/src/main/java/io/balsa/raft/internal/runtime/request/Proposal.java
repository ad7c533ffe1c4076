package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.storage.EntryKind;
import java.util.concurrent.CompletableFuture;

/** A command and its caller's future. Passes to the consensus agent and, once committed, to the apply agent. */
public class Proposal {
    /** How an overloaded node treats a proposal. */
    public enum Queueing {
        /** Waits for its turn, for at most {@code maxQueueDelay} if that is set. */
        WAITS,
        /** Also waits, but is refused whenever many of its kind do, because its sender retries. */
        RETRIED,
        /** Overtakes the waiting proposals. */
        RENEWAL
    }

    /** Charged per command, so that empty commands are bounded too. */
    private static final int OVERHEAD_BYTES = 64;

    private static final long ANY_TERM = 0;

    private final long term;
    private final EntryKind kind;
    private final byte[] command;
    private final RequestFuture<Applied> future;
    private Queueing queueing = Queueing.WAITS; // set before the proposal is shared
    private int neededLevel; // likewise

    public Proposal(byte[] command) {
        this(EntryKind.COMMAND, command);
    }

    public Proposal(EntryKind kind, byte[] command) {
        this(kind, command, Completion.ON_EXECUTOR);
    }

    public Proposal(EntryKind kind, byte[] command, Completion completion) {
        this(ANY_TERM, kind, command, completion);
    }

    private Proposal(long term, EntryKind kind, byte[] command, Completion completion) {
        this.term = term;
        this.kind = kind;
        this.command = command;
        future = new RequestFuture<>(completion);
    }

    /** A command that may be appended in this term only. */
    public static Proposal inTerm(long term, byte[] command) {
        if (term < 1) {
            throw new IllegalArgumentException("a term must be positive, not " + term);
        }
        return new Proposal(term, EntryKind.COMMAND, command, Completion.ON_EXECUTOR);
    }

    /** A session request of a remote client, which has no use for it once its patience has run out. */
    public static Proposal remote(byte[] request, ClientDeadline clientDeadline, long arrivedNanos) {
        return new Proposal(EntryKind.SESSION, request, Completion.DIRECT) {
            @Override
            public boolean isTooLateAt(long nanos) {
                return nanos - arrivedNanos > clientDeadline.leftNanos();
            }

            @Override
            public boolean isRetriedWithin(long limitNanos, long nowNanos) {
                return !isTooLateAt(nowNanos) && clientDeadline.waitedNanos() + (nowNanos - arrivedNanos) < limitNanos;
            }

            @Override
            public boolean suitsAnyLeader() {
                return true;
            }
        }.queueAs(Queueing.RETRIED);
    }

    /** Whether the caller would have given up before the result, if the proposal were appended at this time. */
    public boolean isTooLateAt(long nanos) {
        return future.isPastDeadline(); // a local proposal is asked only about the present
    }

    /** Whether a local caller's timeout would end before the result, if the proposal were appended now behind this much work. */
    public final boolean missesDeadline(long backlogNanos) {
        return future.missesDeadline(backlogNanos);
    }

    /** Whether a refusal would be retried by a client whose callers have waited for less than the limit. */
    public boolean isRetriedWithin(long limitNanos, long nowNanos) {
        return false;
    }

    public final boolean allowsTerm(long currentTerm) {
        return term == ANY_TERM || term == currentTerm;
    }

    /** Whether this is a command of one of this node's callers that any leader may append. A subclass is not, unless it says so. */
    public boolean suitsAnyLeader() {
        return term == ANY_TERM && getClass() == Proposal.class;
    }

    public final Queueing queueing() {
        return queueing;
    }

    public final Proposal queueAs(Queueing chosen) {
        queueing = chosen;
        return this;
    }

    /** The application level that the validators have required for this command; 0 if none. */
    public final int neededLevel() {
        return neededLevel;
    }

    final void needLevel(int level) {
        neededLevel = level;
    }

    public final EntryKind kind() {
        return kind;
    }

    public final byte[] command() {
        return command;
    }

    public final CompletableFuture<Applied> future() {
        return future;
    }

    /** A new future that a {@link Completer} completes on the same thread as this proposal's own. */
    public final CompletableFuture<Applied> newRelay() {
        return new RequestFuture<>(future.completion());
    }

    public long sizeBytes() {
        return command.length + (long) OVERHEAD_BYTES;
    }

    public void complete(Applied applied, Completer completer) {
        completer.complete(future, applied);
    }

    /** The state machine has thrown, and the node is about to stop. {@link #fail} follows. */
    public void beforeStop(RaftException failure) {}

    public void fail(RaftException failure, Completer completer) {
        completer.fail(future, failure);
    }
}
