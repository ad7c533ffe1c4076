package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Checks a leader's <i>windows</i>, its unacknowledged and uncommitted entries, against the configured limits (A3),
 * using only the messages that it sends and receives. Entries that the leader may have given up on are not counted.
 */
final class LeaderWindows {

    /** A batch of in-flight entries: its last index and its size. */
    private record Batch(long lastIndex, long bytes) {}

    /** In-flight batches, in log order. */
    private static final class Window {
        private final Deque<Batch> batches = new ArrayDeque<>();
        private long bytes;
        private long acknowledgedIndex; // all entries up to this index have arrived

        /** Adds a batch, unless it was acknowledged before the Ready was taken. */
        void add(long lastIndex, long size) {
            if (lastIndex > acknowledgedIndex) {
                batches.add(new Batch(lastIndex, size));
                bytes += size;
            }
        }

        void freeUpTo(long index) {
            acknowledgedIndex = Math.max(acknowledgedIndex, index);
            while (!batches.isEmpty() && batches.peek().lastIndex <= index) {
                bytes -= batches.remove().bytes;
            }
        }

        /** Drops the batches that a retransmission replaces. */
        void dropAfter(long index) {
            while (!batches.isEmpty() && batches.getLast().lastIndex > index) {
                bytes -= batches.removeLast().bytes;
            }
        }

        /** Assumes that nothing is in flight any more. */
        void dropInFlight() {
            batches.clear();
            bytes = 0;
        }

        void clear() {
            dropInFlight();
            acknowledgedIndex = 0;
        }
    }

    private final Optional<RaftConfig> config;
    private final List<Window> followers = new ArrayList<>(); // by server number
    private final Window uncommitted = new Window();
    private final Window uncommittedOversized = new Window();
    private final int oversizedBytes;
    private Membership previousMembership;
    private long term; // 0 unless it is leader

    LeaderWindows(Optional<RaftConfig> config, Membership initialMembership) {
        this.config = config;
        oversizedBytes = config.map(Oversize::threshold).orElse(Oversize.NEVER);
        previousMembership = initialMembership;
    }

    void clear() {
        term = 0;
        uncommitted.clear();
        uncommittedOversized.clear();
        followers.forEach(Window::clear);
    }

    private Window follower(NodeId id) {
        while (followers.size() <= id.value()) {
            followers.add(new Window());
        }
        return followers.get((int) id.value());
    }

    void onStep(Input input) {
        if (term == 0) {
            return;
        }
        if (input instanceof Input.Received received) {
            Message message = received.message();
            if (message instanceof AppendEntriesAccepted accepted && accepted.term() == term) {
                follower(accepted.from()).freeUpTo(accepted.matchIndex());
            } else if (message instanceof AppendEntriesRejected rejected) {
                follower(rejected.from()).dropInFlight();
            }
        } else if (input instanceof Input.Unreachable unreachable) {
            follower(unreachable.peer()).dropInFlight();
        }
    }

    /** Checks a leader's Ready under this membership. The windows of non-members are discarded. */
    void onReady(NodeId id, Ready ready, Membership membership) {
        if (config.isEmpty()) {
            return;
        }
        if (ready.role() != RaftRole.LEADER) {
            if (term != 0) {
                clear();
            }
            return;
        }
        if (term != ready.term()) {
            clear();
            term = ready.term();
        }
        uncommitted.freeUpTo(ready.commitIndex());
        uncommittedOversized.freeUpTo(ready.commitIndex());
        for (EntryRun run : ready.entries()) {
            onAppended(id, run, config.get());
            if (run.kind() == EntryKind.MEMBERSHIP) {
                forgetNonMembers(membership);
            }
        }
        for (Message message : ready.messages()) {
            if (message instanceof AppendEntries request && request.term() == term) {
                onSent(id, request, config.get());
            }
        }
    }

    /** Drops the windows of non-members: replication starts over if they are added again. */
    private void forgetNonMembers(Membership membership) {
        for (int number = 1; number < followers.size(); number++) {
            NodeId follower = NodeId.of(number);
            if (!membership.contains(follower) || !previousMembership.contains(follower)) {
                followers.get(number).clear();
            }
        }
        previousMembership = membership;
    }

    private void onAppended(NodeId id, EntryRun run, RaftConfig limits) {
        if (run.term() != term) {
            return;
        }
        Window window =
                run.sizeBytes() > oversizedBytes ? uncommittedOversized : uncommitted; // each has the whole limit
        if (run.kind() == EntryKind.COMMAND && window.bytes >= limits.maxPendingBytes()) {
            throw new Violation("A3", id + " appends " + run + " with " + window.bytes + " bytes uncommitted");
        }
        window.add(run.lastIndex(), run.sizeBytes());
    }

    private void onSent(NodeId id, AppendEntries request, RaftConfig limits) {
        long bytes = 0;
        for (EntryRun run : request.runs()) {
            bytes += run.sizeBytes();
        }
        if (request.runs().size() > 1 && bytes > limits.maxBatchBytes()) {
            throw new Violation("A3", id + " sends " + bytes + " bytes of entries in one message");
        }
        Window window = follower(request.to());
        window.dropAfter(request.previous().index());
        if (bytes > 0) {
            boolean full = window.batches.size() >= limits.pipelining().maxMessages()
                    || window.bytes >= limits.maxInflightBytes()
                    || (!window.batches.isEmpty() && window.batches.getLast().bytes > oversizedBytes);
            if (full) {
                throw new Violation(
                        "A3",
                        id + " sends to " + request.to() + " with " + window.batches.size() + " messages and "
                                + window.bytes + " bytes in flight");
            }
            window.add(request.lastIndex(), bytes);
        }
    }
}
