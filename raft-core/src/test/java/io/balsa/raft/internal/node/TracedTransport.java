package io.balsa.raft.internal.node;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transport that records sent messages, and lets a test inject received messages and failures. */
public final class TracedTransport implements Transport {

    private final List<String> trace;
    private final List<Message> sent = new ArrayList<>();
    private final Map<Class<?>, Set<Lane>> lanes = new HashMap<>();
    private String failing = "";
    List<Member> peers = List.of();
    Consumer<Message> onSend = message -> {};
    String advertised = "";
    Runnable onStart = () -> {};
    Runnable onClose = () -> {};
    int maxFrameBytes = Frame.MAX_BYTES;
    Optional<String> failure = Optional.empty();
    MessageHeader lastStamp = MessageHeader.ABSENT;
    long lastNonce;
    private MessageHeader shared = MessageHeader.ABSENT;
    private boolean probing;
    private @Nullable Receiver receiver;

    public TracedTransport(List<String> trace) {
        this.trace = trace;
    }

    /** From now on, fails each operation whose trace line begins with this text. */
    public void fail(String operation) {
        failing = operation;
    }

    private void enter(String operation) {
        trace.add(operation);
        if (!failing.isEmpty() && operation.startsWith(failing)) {
            throw new TransportException("injected transport failure");
        }
    }

    /** The messages sent since the last call. */
    public List<Message> takeSent() {
        List<Message> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    /** The lanes that messages of a kind were ever sent in. */
    Set<Lane> lanesOf(Class<? extends Message> type) {
        return lanes.getOrDefault(type, Set.of());
    }

    public Receiver receiver() {
        Receiver started = receiver;
        if (started == null) {
            throw new IllegalStateException("not started");
        }
        return started;
    }

    /** Delivers a message from a peer that shares the history and levels of this node's latest header, if there was one. */
    public void receive(Message message) {
        if (shared.history().exists()) {
            receive(
                    new MessageHeader(
                            shared.history(),
                            shared.established(),
                            shared.levels(),
                            SupportedLevels.DEFAULT,
                            0,
                            0,
                            Readiness.READY),
                    message);
        } else {
            receiveUnstamped(message);
        }
    }

    void receiveUnstamped(Message message) {
        receive(message.from(), Sender.GROUP, new Frame(0, Lane.URGENT, MessageCodec.encode(message)).joined());
    }

    /** Delivers a message with the header of a ready peer that has this history and these levels. */
    void receive(History history, Levels levels, Message message) {
        receive(new MessageHeader(history, true, levels, SupportedLevels.DEFAULT, 5, 0, Readiness.READY), message);
    }

    void receive(MessageHeader header, Message message) {
        Frame frame = new Frame(
                Sender.GROUP, Lane.URGENT, MessageCodec.encode(header.encode().array(), message));
        receive(message.from(), Sender.GROUP, frame.joined());
    }

    public void receive(NodeId from, int group, ByteBuffer payload) {
        receiver().onFrame(from, group, payload);
    }

    @Override
    public void bind() {
        enter("bind");
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        onStart.run();
        enter("start");
        this.receiver = receiver;
    }

    @Override
    public void members(Collection<Member> peers) {
        this.peers = List.copyOf(peers);
        enter("members " + peers.stream().map(peer -> peer.id().value()).toList());
    }

    @Override
    public void send(NodeId to, Frame frame) {
        Message message = MessageCodec.decode(frame.joined());
        lastStamp = MessageHeader.of(frame.joined(), message);
        shared = lastStamp.isAbsent() ? shared : lastStamp;
        if (message instanceof LevelProbe probe && probe.nonce() != LevelProbe.NO_SURVEY) {
            lastNonce = probe.nonce();
        }
        if (message instanceof HistoryMessage) {
            probing = true; // scripted peers ignore probes
            return;
        }
        enter("send " + message.getClass().getSimpleName() + " to " + to.value());
        sent.add(message);
        onSend.accept(message);
        lanes.computeIfAbsent(message.getClass(), type -> EnumSet.noneOf(Lane.class))
                .add(frame.lane());
    }

    @Override
    public void flush() {
        if (!probing) {
            trace.add("flush");
        }
        probing = false;
    }

    @Override
    public void close() {
        trace.add("transport closed");
        onClose.run();
    }

    @Override
    public void advertise(String address) {
        advertised = address;
    }

    @Override
    public void checkAddress(String address) {
        if (address.startsWith("bad") || address.startsWith("https:")) {
            throw new IllegalArgumentException("cannot dial " + address);
        }
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return maxFrameBytes;
    }

    @Override
    public Optional<String> failure() {
        return failure;
    }
}
