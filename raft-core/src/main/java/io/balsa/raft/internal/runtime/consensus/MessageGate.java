package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.runtime.health.CatchUpMonitor;
import io.balsa.raft.internal.runtime.telemetry.DroppedFrameLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the peers' messages the core may see. The core assumes that all peers share one history, and the filters protect
 * that assumption, also when peers lose their disks. {@code FeatureAssembly} lists them, in this order:
 *
 * <ol>
 *   <li>{@code SplitMonitor} notes the peers of other histories around a restored node, and takes the probes for a leader and their replies.
 *   <li>{@code GroupStateCoordinator} notes the replies to its level surveys. It admits every message.
 *   <li>{@code HistoryGate} drops the messages of another history (H1), and those of a leader whose levels this node cannot run.
 *       It also drops a vote that was meant for a store which this node has lost (H4).
 *   <li>{@code RemovalMonitor} notes reports of this replica's removal. It drops every message once the replica has agreed to be
 *       deleted, so that no leader counts on the replica.
 *   <li>{@code Forwarder} takes the replies to its commands, which may come from a leader that has been removed since.
 *   <li>{@link #knownSenders} drops the {@link NodeMessage}s of non-members. {@code ForwardedIntake}, divergence checks, snapshot
 *       replacement and a witness's floor then each take their own messages.
 *   <li>{@code SelfManagement}, on a self-managed node, keeps an empty node out of a bootstrap until all initial members have
 *       reported that they have no data (N1).
 *   <li>{@code BootstrapGuard} keeps an empty node out of a bootstrap if it has heard of a history or waits for an operator (H3). It
 *       holds a first election's votes back until the stores of the other members are known (H4).
 * </ol>
 *
 * <p>The codes name invariants in {@code docs/internals/invariants.md}. A routine cycle skips the filters, but takes only entries and
 * acknowledgements of the current term and history, while every feature is steady. Consensus thread only.
 */
public final class MessageGate {

    private final RaftCore core;
    private final MessageFilter[] filters;
    private final Predicate<ByteBuffer> sharesHistory;
    private final CatchUpMonitor catchUp;
    private final DroppedFrameLog droppedFrames;
    private @Nullable WithHeader lastStamped; // of a NodeMessage in this cycle

    private record WithHeader(ByteBuffer frame, MessageHeader header) {}

    /** @param sharesHistory whether a frame has this node's history and levels; it must not allocate */
    public MessageGate(
            RaftCore core,
            List<MessageFilter> filters,
            Predicate<ByteBuffer> sharesHistory,
            CatchUpMonitor catchUp,
            DroppedFrameLog droppedFrames) {
        this.core = core;
        this.filters = filters.toArray(MessageFilter[]::new);
        this.sharesHistory = sharesHistory;
        this.catchUp = catchUp;
        this.droppedFrames = droppedFrames;
    }

    /**
     * A filter that admits a {@link NodeMessage} only from a member or from the leader. This node's log may not list
     * the leader as a member yet.
     */
    public static MessageFilter knownSenders(RaftCore core) {
        return (message, _, _) -> !(message instanceof NodeMessage)
                || core.membership().contains(message.from())
                || core.leader().filter(message.from()::equals).isPresent();
    }

    /** Steps the message if every filter admits it. */
    void receive(Message message, ByteBuffer frame, FeatureContext context) {
        MessageHeader header;
        try {
            header = headerOf(message, frame);
        } catch (MalformedMessageException e) {
            droppedFrames.onDropped(message.from(), frame.remaining(), e);
            return;
        }
        if (!message.to().equals(core.self())) {
            return;
        }
        for (MessageFilter filter : filters) {
            if (!filter.admits(message, header, context)) {
                return;
            }
        }
        // A NodeMessage gets this far only if its feature is switched off. The core must not see it.
        if (!(message instanceof NodeMessage)) {
            catchUp.onMessage(message);
            context.step(new Input.Received(message, header.readiness()));
        }
    }

    /** Forwarded commands and their results arrive in bursts with one header. Its meaning is the same for every {@link NodeMessage}. */
    private MessageHeader headerOf(Message message, ByteBuffer frame) {
        if (!(message instanceof NodeMessage)) {
            return MessageHeader.of(frame, message);
        }
        if (lastStamped == null || !HeaderCodec.haveSameHeader(lastStamped.frame, frame)) {
            lastStamped = new WithHeader(frame, MessageHeader.of(frame, message));
        }
        return lastStamped.header;
    }

    /** Sees a message that a routine cycle steps. */
    void onRoutine(Message message) {
        catchUp.onMessage(message);
    }

    void afterMessages(FeatureContext context) {
        lastStamped = null;
        for (MessageFilter filter : filters) {
            filter.afterMessages(context);
        }
    }

    /**
     * Whether routine cycles may skip this gate. The first entries that a follower receives must pass the gate, because
     * they show how far the follower lags.
     */
    boolean isSteady() {
        return core.role() == RaftRole.LEADER || catchUp.isContacted();
    }

    /** Whether a routine cycle may step this message without the filters. */
    boolean isRoutine(Message message, ByteBuffer frame, boolean leads) {
        return (leads ? message instanceof AppendEntriesAccepted : message instanceof AppendEntries)
                && message.term() == core.currentTerm()
                && message.to().equals(core.self())
                && sharesHistory.test(frame)
                && !(leads && HeaderCodec.mayReportRestore(frame));
    }
}
