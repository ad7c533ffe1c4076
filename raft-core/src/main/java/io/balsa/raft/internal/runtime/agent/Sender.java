package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.HashReply;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Encodes messages as frames and sends each in its lane. Thread-safe. */
public final class Sender {

    /** The group of a standalone node. A host substitutes the real id. */
    public static final int GROUP = 0;

    private final Transport transport;
    private final Probe probe;
    private final Function<Message, byte[]> headers;
    private final Predicate<NodeId> refused;
    private volatile boolean repliesOvertake;

    /** A {@code refused} peer is sent nothing, because heartbeats would keep it ready while it never catches up. */
    public Sender(Transport transport, Probe probe, Function<Message, byte[]> headers, Predicate<NodeId> refused) {
        this.refused = refused;
        this.transport = transport;
        this.probe = probe;
        this.headers = headers;
    }

    /**
     * Sets whether the replies to entries take the urgent lane. Behind a long message they could wait for seconds, in which the leader
     * commits nothing and finally steps down.
     */
    public void setRepliesOvertake(boolean overtake) {
        repliesOvertake = overtake;
    }

    public void send(Message message) {
        if (refused.test(message.to())) {
            return;
        }
        probe.onSend(message);
        List<ByteBuffer> parts = MessageCodec.encode(headers.apply(message), message);
        boolean overtakes = repliesOvertake
                && (message instanceof AppendEntriesAccepted || message instanceof AppendEntriesRejected);
        transport.send(message.to(), new Frame(GROUP, overtakes ? Lane.URGENT : laneOf(message), parts));
        probe.onSent(message);
    }

    /** Sends and flushes. Reports of hashes and versions are not urgent, so they wait for the next flush. */
    public void sendNodeMessage(NodeMessage message) {
        send(message);
        if (!(message instanceof HashReport || message instanceof VersionReport)) {
            flush();
        }
    }

    public void flush() {
        transport.flush();
    }

    private static Lane laneOf(Message message) {
        if (message instanceof Heartbeat) {
            return Lane.HEARTBEAT;
        }
        if (message instanceof InstallSnapshot || message instanceof SnapshotChunk || message instanceof HashReply) {
            return Lane.BULK;
        }
        boolean aboutEntries = message instanceof AppendEntries
                || message instanceof AppendEntriesAccepted
                || message instanceof AppendEntriesRejected
                || message instanceof ForwardedProposal
                || message instanceof ForwardedResult;
        return aboutEntries ? Lane.ENTRIES : Lane.URGENT;
    }
}
