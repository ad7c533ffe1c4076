package io.balsa.raft.remote.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionOwners;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.permit.RequestRule;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.Reply.Status;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Enforces {@code permit}: it tests each request, and keeps every caller to its own sessions (ADR 301). Nothing that it refuses reaches the
 * log. Thread-safe, with no threads, clock or I/O.
 */
final class PermittedRequests {

    private static final int MAX_REMEMBERED = 65_536;

    private record Use(int group, long session, String caller) {}

    private final Dispatcher dispatcher;
    private final Set<Use> admitted = ConcurrentHashMap.newKeySet(); // a session's owner never changes

    PermittedRequests(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    static boolean permitsQuery(Caller caller, byte[] query) {
        return !(caller.rule() instanceof RequestRule rule)
                || rule.refusalOfQuery(caller.name(), query).isEmpty();
    }

    /** A submitter that passes on only what the caller may send. */
    Dispatcher.Submitter inFrontOf(Dispatcher.Submitter next, Caller caller) {
        if (!(caller.rule() instanceof RequestRule rule)) {
            return next;
        }
        return (running, index, item, node, wakeups) -> {
            if (!item.isRead()) {
                propose(rule, caller.name(), new Submission(running, index, item, node), wakeups);
            } else {
                rule.refusalOfQuery(caller.name(), item.payload())
                        .ifPresentOrElse(
                                reason -> running.add(forbidden(index, reason)),
                                () -> next.submit(running, index, item, node, wakeups));
            }
        };
    }

    private static Reply forbidden(int index, String reason) {
        return Reply.of(index, Status.FORBIDDEN, Dispatcher.shortened(reason));
    }

    private record Submission(RunningBatch running, int index, Item item, RaftNode node) {}

    private void propose(RequestRule rule, String caller, Submission sent, DeferredWakeups wakeups) {
        Item item = sent.item;
        byte[] payload = item.payload();
        SessionRequest request;
        try {
            request = SessionRequest.decode(ByteBuffer.wrap(payload));
        } catch (IllegalArgumentException e) {
            sent.running.add(Reply.of(sent.index, Status.INVALID, String.valueOf(e.getMessage())));
            return;
        }
        sent.running.trackCommand(sent.index, item, sent.node);
        switch (request) {
            case SessionRequest.Open _ -> {
                byte[] owned = new SessionRequest.Open(SessionOwners.expiryOf(caller)).encode();
                Item open = new Item(item.kind(), item.group(), item.minIndex(), owned, item.history());
                dispatcher.propose(sent.running, sent.index, open, sent.node, wakeups);
            }
            case SessionRequest.KeepAlive keepAlive -> proposeIn(keepAlive.session(), caller, sent, wakeups);
            case SessionRequest.Close close -> proposeIn(close.session(), caller, sent, wakeups);
            case SessionRequest.Command command ->
                rule.refusalOfCommand(caller, Arrays.copyOfRange(payload, SessionRequest.COMMAND_AT, payload.length))
                        .ifPresentOrElse(
                                reason -> sent.running.add(forbidden(sent.index, reason)),
                                () -> proposeIn(command.session(), caller, sent, wakeups));
        }
    }

    /**
     * Another's session looks like a missing one, so that a client whose name has changed opens its own. A request for a missing session is
     * not proposed, because another caller could open that session before the request is applied.
     */
    private void proposeIn(long session, String caller, Submission sent, DeferredWakeups wakeups) {
        Use use = new Use(sent.item.group(), session, caller);
        if (admitted.contains(use)) {
            dispatcher.propose(sent.running, sent.index, sent.item, sent.node, wakeups);
            return;
        }
        CompletableFuture<OptionalLong> lookup = NodeAccess.of(sent.node).sessionExpiry(session);
        sent.running.onClose(() -> lookup.cancel(false));
        var _ = lookup.whenComplete((expiry, failure) -> {
            if (failure != null) {
                sent.running.add(dispatcher.failed(sent.index, failure));
            } else if (expiry.isPresent() && SessionOwners.admits(expiry.getAsLong(), caller)) {
                remember(use);
                try (DeferredWakeups own = new DeferredWakeups()) {
                    dispatcher.propose(sent.running, sent.index, sent.item, sent.node, own);
                }
            } else {
                byte[] expired = new SessionAnswer.Refused(SessionRefusal.SESSION_EXPIRED).encode();
                sent.running.add(
                        new Reply(sent.index, Status.OK, HistoryCheck.payloadOf(sent.node, sent.item, expired)));
            }
        });
    }

    private void remember(Use use) {
        if (admitted.size() >= MAX_REMEMBERED) {
            admitted.clear();
        }
        if (SessionScope.isBound(use.session)) { // another history can repeat any other id
            admitted.add(use);
        }
    }
}
