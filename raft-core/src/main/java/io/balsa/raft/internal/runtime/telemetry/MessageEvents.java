package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.ElectionEvent;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.MessageEvent;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Emits message and vote events, for a caller that has found a listener for them. Thread-safe. */
final class MessageEvents {

    private final EventEmitter emitter;
    private final Clock clock;
    private final ThreadLocal<Long> sendingSinceNanos = new ThreadLocal<>();
    private final Map<NodeId, String> lastSent = new ConcurrentHashMap<>();
    private final Map<NodeId, String> denials = new ConcurrentHashMap<>();

    MessageEvents(EventEmitter emitter, Clock clock) {
        this.emitter = emitter;
        this.clock = clock;
    }

    private static String typeOf(Message message) {
        return message.getClass().getSimpleName();
    }

    /** A message is about to be stepped. For the consensus agent. */
    void onReceived(RaftCore core, Message message) {

        emitter.emit(new MessageEvent.Received(emitter.origin(), typeOf(message), message.from(), message.term()));
        if (message instanceof RequestVote request) {
            denials.put(request.from(), denialReason(core, request));
        }
    }

    /** The reason to report if the vote is denied (sections 3.4 and 3.6.1). */
    private static String denialReason(RaftCore core, RequestVote request) {
        if (request.term() < core.currentTerm()) {
            return "its term is stale";
        }
        Optional<NodeId> votedFor = core.votedFor();
        if (request.term() == core.currentTerm()
                && votedFor.isPresent()
                && !votedFor.get().equals(request.from())) {
            return "the vote of this term went to node " + votedFor.get().value();
        }
        return core.leader().isPresent() ? "a leader is active" : "its log is behind this node's";
    }

    /** The link to a peer has ended. For the consensus agent. */
    void onUnreachable(NodeId peer) {
        String last = lastSent.getOrDefault(peer, "none");
        emitter.emit(new MessageEvent.Failed(emitter.origin(), last, peer, "the connection closed"));
    }

    /** Forgets the peers that a change of the membership has removed. For the consensus agent. */
    void onReady(Ready ready) {
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.MembershipChanged changed) {
                lastSent.keySet().retainAll(changed.membership().members().keySet());
                denials.keySet().retainAll(changed.membership().members().keySet());
            }
        }
    }

    void onSending(Message message) {

        NodeId to = message.to();
        if (message instanceof RequestVoteReply reply) {
            emitter.emit(
                    reply.granted()
                            ? new ElectionEvent.VoteGranted(emitter.origin(), to, reply.term())
                            : new ElectionEvent.VoteDenied(
                                    emitter.origin(),
                                    to,
                                    reply.term(),
                                    denials.getOrDefault(to, "it is not a member")));
        }
        sendingSinceNanos.set(clock.nanoTime());
        emitter.emit(new MessageEvent.Sending(emitter.origin(), typeOf(message), to, message.term()));
    }

    void onSent(Message message) {
        Long since = sendingSinceNanos.get();
        if (since != null) {
            lastSent.put(message.to(), typeOf(message));
            Duration duration = Duration.ofNanos(clock.nanoTime() - since);
            emitter.emit(
                    new MessageEvent.Sent(emitter.origin(), typeOf(message), message.to(), message.term(), duration));
        }
    }
}
