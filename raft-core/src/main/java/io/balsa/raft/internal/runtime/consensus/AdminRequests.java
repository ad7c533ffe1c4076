package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.List;
import java.util.SortedMap;

/**
 * Tracks admin requests submitted to the core. Runs on the consensus thread; futures complete on the apply thread. The
 * core limits the changes that may wait, so few are pending.
 */
public final class AdminRequests {

    private final Peers peers;
    private final ApplyAgent apply;
    private final SortedMap<Long, AdminRequest> waiting = new SmallMap<>();
    private long lastRequest;

    AdminRequests(Peers peers, ApplyAgent apply) {
        this.peers = peers;
        this.apply = apply;
    }

    public Input ask(AdminRequest request, Membership inEffect) {
        waiting.put(++lastRequest, request);
        return request.toInput(lastRequest, inEffect);
    }

    /** Whether every request that was submitted to the core has a result. */
    public boolean isIdle() {
        return waiting.isEmpty();
    }

    /** Refuses a request without passing it to the core. */
    void refuse(AdminRequest request, ChangeRefusal reason) {
        apply.results().failLater(request.future(), new ChangeRefusedException(reason));
    }

    void onCoreEvent(CoreEvent coreEvent) {
        switch (coreEvent) {
            case CoreEvent.ChangeDone done
            when waiting.remove(done.request()) instanceof AdminRequest.Change change ->
                apply.results().completeLater(change.future(), done.membership());
            case CoreEvent.TransferDone done
            when waiting.remove(done.request()) instanceof AdminRequest.Transfer transfer ->
                apply.results().completeLater(transfer.future(), done.leader());
            case CoreEvent.ChangeRefused refused -> {
                boolean notLeader = refused.reason() == ChangeRefusal.NOT_LEADER;
                fail(refused.request(), notLeader ? peers.notLeader() : exceptionOf(refused));
            }
            case CoreEvent.ChangeUnknown unknown -> {
                fail(
                        unknown.request(),
                        new OutcomeUnknownException(
                                "the node lost its leadership, or later requests took this one's place; the membership change may still commit"));
            }
            default -> {}
        }
    }

    private static RaftException exceptionOf(CoreEvent.ChangeRefused refused) {
        return refused.cause()
                .map(cause -> new ChangeRefusedException(refused.reason(), cause))
                .orElseGet(() -> new ChangeRefusedException(refused.reason()));
    }

    private void fail(long request, RaftException failure) {
        AdminRequest asked = waiting.remove(request);
        if (asked != null) {
            apply.results().failLater(asked.future(), failure);
        }
    }

    /**
     * Fails the pending requests at shutdown. Their outcome is unknown, because another leader may still finish them.
     */
    void failAll() {
        for (long request : List.copyOf(waiting.keySet())) {
            fail(request, new OutcomeUnknownException("the node stopped; the request may still take effect"));
        }
    }

    /** Fails requests that never reached the core. */
    void failQueued(List<AdminRequest> unseen) {
        for (AdminRequest request : unseen) {
            apply.results().failLater(request.future(), new NodeStoppedException("the node has stopped"));
        }
    }
}
