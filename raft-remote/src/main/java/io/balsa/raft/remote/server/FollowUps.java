package io.balsa.raft.remote.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.remote.GroupQueries;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.protocol.FollowUpItem;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.Reply.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Serves the {@linkplain FollowUpItem follow-ups} of batches. Thread-safe, with no threads, clock or I/O. */
final class FollowUps {

    /** A waiting follow-up holds a request slot of the batch route, so commands keep three quarters of the slots. */
    private static final int SLOT_DIVISOR = 4;

    private static final Duration WAIT = Duration.ofMillis(FollowUpItem.WAIT_MILLIS);

    private final Groups groups;
    private final Optional<GroupQueries> queries;
    private final Semaphore slots;

    FollowUps(Groups groups, Optional<GroupQueries> queries, Limits limits) {
        this.groups = groups;
        this.queries = queries;
        slots = new Semaphore(limits.maxConcurrentRequests() / SLOT_DIVISOR);
    }

    /**
     * Makes each follow-up at the end of the batch start with its command's reply. Call it before any item is submitted.
     *
     * @return the number of ordinary items, which precede the follow-ups
     */
    int attach(Dispatcher dispatcher, RunningBatch running, List<Item> items, Caller caller) {
        int count = items.size();
        int lastPosition = -1;
        while (count > 0) {
            int index = count - 1;
            FollowUpItem followUp = FollowUpItem.decode(items.get(index)).orElse(null);
            if (followUp == null
                    || Math.max(lastPosition, followUp.position()) >= index
                    || items.get(followUp.position()).isRead()) {
                break;
            }
            Item command = items.get(followUp.position());
            Pending pending = new Pending(dispatcher, running, index, command, followUp);
            Optional<RaftNode> node = servingNode(command.group(), caller)
                    .filter(_ -> PermittedRequests.permitsQuery(caller, followUp.query()));
            if (!running.beforeReply(followUp.position(), reply -> pending.onCommandReply(reply, node))) {
                break;
            }
            lastPosition = Math.max(lastPosition, followUp.position());
            count--;
        }
        if (count < items.size()) {
            running.followUpsFrom(count);
        }
        return count;
    }

    /**
     * Runs on the request's thread, because the access rule is the application's code. A follower learns of commits late, so it leaves
     * the wait to an ordinary watch, which moves to the leader.
     */
    private Optional<RaftNode> servingNode(int group, Caller caller) {
        try {
            RaftNode node = groups.node(group);
            return caller.may(Right.READ, group) && node.status().isLeader() ? Optional.of(node) : Optional.empty();
        } catch (RuntimeException _) { // the command meets the same failure, and reports it
            return Optional.empty();
        }
    }

    /** One follow-up. It gets exactly one reply. */
    private final class Pending {
        private final Dispatcher dispatcher;
        private final RunningBatch running;
        private final int index;
        private final Item command;
        private final FollowUpItem followUp;

        Pending(Dispatcher dispatcher, RunningBatch running, int index, Item command, FollowUpItem followUp) {
            this.dispatcher = dispatcher;
            this.running = running;
            this.index = index;
            this.command = command;
            this.followUp = followUp;
        }

        void onCommandReply(Reply reply, Optional<RaftNode> node) {
            try {
                if (reply.status() != Status.OK
                        || node.isEmpty()
                        || !(SessionAnswer.decode(reply.payload()) instanceof SessionAnswer.Executed executed)
                        || !followUp.follows(executed.result())
                        || !watch(node.get(), executed)) {
                    decline();
                }
            } catch (RuntimeException e) { // the command's reply must still go out
                running.add(dispatcher.readFailed(index, e));
            }
        }

        private boolean watch(RaftNode node, SessionAnswer.Executed executed) {
            NodeAccess access = NodeAccess.of(node);
            if (!access.holdsWatches() || !slots.tryAcquire()) {
                return false;
            }
            CompletableFuture<Optional<byte[]>> watch;
            try {
                watch = access.awaitDigestChangeFrom(
                        executed.index(),
                        queries.map(each -> new GroupHandler(each, command.group())),
                        followUp.query(),
                        WatchDigest.of(executed.result()),
                        WAIT);
            } catch (RuntimeException e) {
                watch = CompletableFuture.failedFuture(e);
            }
            running.track(index, watch);
            var _ = watch.whenComplete((change, failure) -> {
                slots.release();
                if (failure != null) {
                    running.add(dispatcher.readFailed(index, failure));
                } else if (change.isPresent()
                        && HistoryCheck.refusal(node, command).isEmpty()) {
                    running.add(dispatcher.answered(running, index, change.get()));
                } else {
                    decline();
                }
            });
            return true;
        }

        /** With this status, a batch whose commands are all redirected still counts as misrouted. */
        private void decline() {
            running.add(Reply.of(index, Status.UNAVAILABLE, ""));
        }
    }
}
