package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bounded queue of committed entries from the consensus agent to the apply agent. Entries that do not fit are skipped
 * and later loaded from storage, so a slow state machine never blocks consensus.
 */
public final class CommittedEntries {

    /** The entries of {@code run} up to {@code lastIndex} are committed. Its later entries may still be replaced. */
    record Part(EntryRun run, long lastIndex) {}

    private final ByteBudget budget;
    private final Inbox<Part> queued = new Inbox<>();
    private final Deque<Part> waiting = new ArrayDeque<>(1); // apply agent only
    private volatile long commitIndex;
    private volatile long loadableIndex;

    public CommittedEntries(ByteBudget budget) {
        this.budget = budget;
    }

    /** The bytes of the entries that wait in memory to be applied. */
    public long queuedBytes() {
        return budget.used();
    }

    /**
     * Called by the consensus agent.
     *
     * @param runs the last of the newly committed entries, see {@link io.balsa.raft.internal.core.Ready#committed}
     */
    public void commit(long commitIndex, List<EntryRun> runs) {
        assert commitIndex >= this.commitIndex
                : "the commit index should never fall, but " + commitIndex + " follows " + this.commitIndex;
        for (int i = 0; i < runs.size(); i++) {
            EntryRun run = runs.get(i);
            if (!budget.tryReserve(run.sizeBytes())) {
                break; // a gap is filled in order, so there is no use for what comes after it
            }
            queued.put(new Part(run, Math.min(run.lastIndex(), commitIndex)));
        }
        this.commitIndex = commitIndex;
    }

    /** Publishes the durable index, which truncation may lower. Called before {@link #commit}. */
    public void loadableUpTo(long index) {
        loadableIndex = index;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Up to where committed entries may be read from the storage. */
    long loadableIndex() {
        long committed = commitIndex; // read first: an older loadableIndex may cover entries replaced since
        return Math.min(committed, loadableIndex);
    }

    /** Frees the applied parts, which an idle node would otherwise keep. Called by the apply agent. */
    void releaseBefore(long index) {
        queued.drainTo(waiting);
        while (!waiting.isEmpty() && waiting.peek().lastIndex < index) {
            budget.release(waiting.remove().run.sizeBytes());
        }
    }

    /** Frees all parts, because the apply agent will not get to them soon, and other groups share the budget. Called by that agent. */
    void releaseAll() {
        releaseBefore(Long.MAX_VALUE);
    }

    /** Called by the apply agent. */
    boolean holdsParts() {
        return !queued.isEmpty() || !waiting.isEmpty();
    }

    /** Offers the queued parts in order, until the call refuses one. Called by the apply agent. */
    void offerTo(NextCall call) {
        queued.drainTo(waiting);
        for (Part part : waiting) {
            if (!call.offer(part.run, part.lastIndex)) {
                return;
            }
        }
    }

    /** The part that has the entry at {@code index}; null if it is to be loaded. Called by the apply agent. */
    @Nullable
    Part at(long index) {
        releaseBefore(index);
        Part first = waiting.peek();
        return first == null || first.run.firstIndex() > index ? null : first;
    }
}
