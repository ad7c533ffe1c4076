package io.balsa.raft.remote.server;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.protocol.LargeCommands;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes an endpoint's session requests. A retry of a command that is still pending shares its outcome, and adds no entry (ADR 125). The
 * nodes' limits on pending commands bound the table. Thread-safe: attempts that race are both proposed, and the session applies one.
 */
final class PendingCommands {

    /** A retry holds its batch in memory until the command has an outcome. */
    static final int MAX_RETRIES = 8;

    static final int MAX_LARGE_RETRIES = 1;

    private record Key(RaftNode node, long term, long session, long sequence) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key
                    && sequence == key.sequence
                    && session == key.session
                    && term == key.term
                    && node.equals(key.node);
        }

        @Override
        public int hashCode() {
            return node.hashCode() + Long.hashCode(session * 1_000_003 + sequence);
        }
    }

    private static final class Pending {
        private final ByteBuffer command;
        private final CompletableFuture<byte[]> outcome;
        private int retries;

        Pending(ByteBuffer command, CompletableFuture<byte[]> outcome) {
            this.command = command;
            this.outcome = outcome;
        }

        synchronized CompletableFuture<byte[]> retry(int maxRetries) {
            if (retries == maxRetries) {
                return CompletableFuture.failedFuture(new ProposalRefusedException(
                        ProposalRefusedException.Reason.OVERLOADED, "an earlier attempt is still pending"));
            }
            retries++;
            return outcome;
        }
    }

    private final Map<Key, Pending> pending = new ConcurrentHashMap<>();

    /** Throws {@link IllegalArgumentException} if the request is malformed. Otherwise calls back once, on any thread. */
    void propose(
            RaftNode node,
            byte[] request,
            ClientDeadline clientDeadline,
            DeferredWakeups wakeups,
            BiConsumer<byte[], @Nullable Throwable> onOutcome) {
        RaftStatus status = node.status();
        // A deposed leader may hold a command for long, while its refusal of a retry sends the client to the next
        // leader.
        if (status.leader().isEmpty()
                || !(SessionRequest.decode(ByteBuffer.wrap(request)) instanceof SessionRequest.Command command)) {
            var _ = NodeAccess.of(node)
                    .proposeRemote(request, clientDeadline, wakeups)
                    .whenComplete(onOutcome);
            return;
        }
        Key key = new Key(node, status.term(), command.session(), command.sequence());
        Pending earlier = pending.get(key);
        if (earlier != null && earlier.command.equals(command.command())) {
            int maxRetries = LargeCommands.isLargeRequest(request) ? MAX_LARGE_RETRIES : MAX_RETRIES;
            var _ = earlier.retry(maxRetries).whenComplete(onOutcome);
            return;
        }
        Pending first =
                new Pending(command.command(), NodeAccess.of(node).proposeRemote(request, clientDeadline, wakeups));
        pending.putIfAbsent(key, first);
        var _ = first.outcome.handle((result, failure) -> {
            pending.remove(key, first);
            onOutcome.accept(result, failure);
            return null;
        });
    }
}
