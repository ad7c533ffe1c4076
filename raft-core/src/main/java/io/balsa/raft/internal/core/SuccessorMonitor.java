package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Holds the transfer requests of a leader that has stepped down, until the next leader is known. */
final class SuccessorMonitor {

    private record Waiting(long request, long deadlineNanos) {}

    private final RaftCore core;
    private final List<Waiting> waiting = new ArrayList<>();
    private OptionalLong handedOverNanos =
            OptionalLong.empty(); // empty unless the last leadership ended in a hand-over

    SuccessorMonitor(RaftCore core) {
        this.core = core;
    }

    void onLeadershipEnded(Transfer transfer) {
        handedOverNanos = transfer.pausesCommands() ? OptionalLong.of(core.nowNanos()) : OptionalLong.empty();
    }

    boolean hasJustHandedOver() {
        return handedOverNanos.isPresent()
                && core.nowNanos() - handedOverNanos.getAsLong()
                        < core.settings().electionTimeoutNanos();
    }

    void add(long request) {
        waiting.add(new Waiting(request, core.nowNanos() + 2 * core.settings().electionTimeoutNanos()));
    }

    /** Answers the waiting requests if a leader is known or their deadline has passed. */
    void update() {
        if (waiting.isEmpty()) {
            return;
        }
        Optional<NodeId> leader = core.leader();
        if (leader.isPresent()) {
            boolean reelected = leader.get().equals(core.self());
            for (Waiting waiter : waiting) {
                core.emit(
                        reelected
                                ? new CoreEvent.ChangeRefused(waiter.request, ChangeRefusal.TRANSFER_TIMED_OUT)
                                : new CoreEvent.TransferDone(waiter.request, leader.get()));
            }
            waiting.clear();
        }
        waiting.removeIf(waiter -> {
            boolean timedOut = core.nowNanos() - waiter.deadlineNanos >= 0;
            if (timedOut) {
                core.emit(new CoreEvent.ChangeRefused(waiter.request, ChangeRefusal.TRANSFER_TIMED_OUT));
            }
            return timedOut;
        });
    }

    long earlierDeadline(long deadlineNanos) {
        long earliest = deadlineNanos;
        for (int i = 0; i < waiting.size(); i++) {
            Waiting waiter = waiting.get(i);
            if (waiter.deadlineNanos - earliest < 0) {
                earliest = waiter.deadlineNanos;
            }
        }
        return earliest;
    }
}
