package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.ElectionEvent;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.MemberEvent;
import io.balsa.raft.event.ProblemEvent;
import io.balsa.raft.event.RoleEvent;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.shared.support.SmallSet;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Emits role, leader, election and membership events on the consensus thread. Tracks state even without listeners, so
 * that one added later sees correct transitions.
 */
final class RoleEvents {

    private static final String TAKES_OVER = "leadership transfer";
    private static final String NO_LEADER = "no contact with a leader";

    private final EventEmitter emitter;
    private final Clock clock;
    private final Set<NodeId> voters = new SmallSet<>();
    private RaftRole role = RaftRole.FOLLOWER;
    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private @Nullable Membership membership; // null before begin
    private long membershipIndex;
    private long leaderlessSinceNanos;
    private long electionSinceNanos;
    private boolean isToTakeOver;
    private boolean stopped;

    RoleEvents(EventEmitter emitter, Clock clock) {
        this.emitter = emitter;
        this.clock = clock;
        this.leaderlessSinceNanos = clock.nanoTime();
    }

    void begin(RaftCore core) {
        role = core.role();
        term = core.currentTerm();
        membership = core.membership();
        membershipIndex = core.membershipIndex();
    }

    /** A message is about to be stepped. */
    void onMessage(Message message) {
        if (message instanceof TimeoutNow) {
            isToTakeOver = true;
        } else if (message instanceof RequestVoteReply reply
                && reply.granted()
                && reply.term() == term
                && role == RaftRole.CANDIDATE) {
            voters.add(reply.from());
        }
    }

    void onReady(Ready ready) {
        for (int i = 0; i < ready.coreEvents().size(); i++) {
            CoreEvent coreEvent = ready.coreEvents().get(i);
            switch (coreEvent) {
                case CoreEvent.RoleChanged changed -> onRoleChanged(changed);
                case CoreEvent.MembershipChanged changed -> onMembershipChanged(changed);
                case CoreEvent.PeerSilence silence -> onPeerSilence(silence);
                case CoreEvent.StoreLost lost ->
                    warn(
                            "peer",
                            "node " + lost.peer().value()
                                    + " has lost its store, and has no vote until it has caught up");
                default -> {}
            }
        }
        isToTakeOver = false;
    }

    /** The node has failed or is closing: it neither leads nor knows a leader. Idempotent; called by any thread. */
    synchronized void onStopped() {
        stopped = true;
        RaftRole after = StoppedView.role(role);
        if (after != role) {
            emitter.emit(new RoleEvent.StateChanged(emitter.origin(), role, after));
            role = after;
        }
        follow(Optional.empty(), clock.nanoTime());
    }

    private synchronized void onRoleChanged(CoreEvent.RoleChanged now) {
        if (stopped) {
            return;
        }
        long nowNanos = clock.nanoTime();
        boolean wasCandidate = role == RaftRole.CANDIDATE;
        boolean campaigns = now.role() == RaftRole.CANDIDATE && (!wasCandidate || now.term() > term);
        if (wasCandidate && now.role() != RaftRole.LEADER && (campaigns || now.role() != RaftRole.CANDIDATE)) {
            emitter.emit(new ElectionEvent.Lost(emitter.origin(), term, reasonOfDefeat(now, term)));
        }
        if (now.role() != role) {
            emitter.emit(new RoleEvent.StateChanged(emitter.origin(), role, now.role()));
        }
        if (campaigns) {
            electionSinceNanos = nowNanos;
            voters.clear();
            String reason = isToTakeOver ? TAKES_OVER : NO_LEADER;
            emitter.emit(new ElectionEvent.Started(emitter.origin(), now.term(), reason));
        }
        if (now.role() == RaftRole.LEADER && role != RaftRole.LEADER) {
            Duration duration = Duration.ofNanos(nowNanos - electionSinceNanos);
            emitter.emit(new ElectionEvent.Won(emitter.origin(), now.term(), voters.size() + 1, duration));
        }
        role = now.role();
        term = now.term();
        follow(now.leader(), nowNanos);
    }

    private static String reasonOfDefeat(CoreEvent.RoleChanged now, long lostTerm) {
        if (now.leader().isPresent()) {
            return "node " + now.leader().get().value() + " leads";
        }
        boolean raisedByOthers = now.term() > lostTerm && now.role() != RaftRole.CANDIDATE;
        return raisedByOthers ? "there is a higher term" : "it got no majority";
    }

    private void follow(Optional<NodeId> now, long nowNanos) {
        if (now.equals(leader)) {
            return;
        }
        Optional<NodeId> before = leader;
        leader = now;
        emitter.emit(new RoleEvent.LeaderChanged(emitter.origin(), before, now));
        if (now.isPresent()) {
            Duration without = Duration.ofNanos(before.isPresent() ? 0 : nowNanos - leaderlessSinceNanos);
            emitter.emit(new RoleEvent.LeaderElected(emitter.origin(), now.get(), term, without));
        } else {
            leaderlessSinceNanos = nowNanos;
        }
    }

    private void onMembershipChanged(CoreEvent.MembershipChanged now) {
        Membership before = membership;
        String reason = now.index() < membershipIndex ? "the change was undone" : "membership change";
        membership = now.membership();
        membershipIndex = now.index();
        if (before == null || !emitter.emits(EventLevel.INFO)) {
            return;
        }
        Map<NodeId, Member> old = before.members();
        Map<NodeId, Member> present = now.membership().members();
        present.forEach((id, member) -> {
            if (!old.containsKey(id)) {
                String as = now.membership().voters().contains(id) ? "voter" : "learner";
                emitter.emit(new MemberEvent.Added(emitter.origin(), member, as));
            }
        });
        old.forEach((id, member) -> {
            if (!present.containsKey(id)) {
                emitter.emit(new MemberEvent.Removed(emitter.origin(), member, reason));
            }
        });
    }

    private void onPeerSilence(CoreEvent.PeerSilence silence) {
        if (silence.silent()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(silence.forNanos());
            warn("peer", "node " + silence.peer().value() + " has been silent for " + millis + " ms");
        }
    }

    private void warn(String context, String message) {
        emitter.emit(new ProblemEvent.Warning(emitter.origin(), context, message, Map.of()));
    }
}
