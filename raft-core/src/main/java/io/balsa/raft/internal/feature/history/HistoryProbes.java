package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.HistoryRefusal;
import io.balsa.raft.internal.core.message.LeaderProbe;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.List;

/** Sends and answers the {@link io.balsa.raft.internal.core.message.HistoryMessage}s, with which nodes show each other their headers. Runs on the consensus thread. */
public final class HistoryProbes {

    private final RaftCore core;
    private final IdentityRules rules;
    private final PeerLinks links;
    private final HeaderWriter headerWriter;
    private final Transport transport;
    private long nextRoundNanos;

    public HistoryProbes(
            RaftCore core,
            IdentityRules rules,
            PeerLinks links,
            HeaderWriter headerWriter,
            Transport transport,
            long nowNanos) {
        this.core = core;
        this.rules = rules;
        this.links = links;
        this.headerWriter = headerWriter;
        this.transport = transport;
        nextRoundNanos = nowNanos;
    }

    void answer(LevelProbe probe) {
        IdentityRules.Answer answer = rules.answer(probe);
        Report report = answer.report() instanceof Report.EmptyMember member && !transport.hasSocketAddresses()
                ? member.asWritten()
                : answer.report();
        MessageHeader header =
                headerWriter.header(probe.from()).withHeardOf(answer.heardOf()).with(report);
        send(
                probe.from(),
                MessageCodec.encode(header.encode().array(), new LevelReply(core.self(), probe.from(), probe.nonce())));
    }

    /**
     * Probes the members that a bootstrap or an empty seat waits for. Also probes the members whose release is unknown or too old:
     * release 1 cannot decode a header, and would otherwise look like a silent node.
     */
    public void poll(boolean hasHistory, long nowNanos) {
        for (NodeId member : rules.election().awaited()) {
            probeIfDue(member, rules.election().nonce());
        }
        for (NodeId voter : rules.seatProbes().recipients()) {
            probeIfDue(voter, rules.seatProbes().nonce());
        }
        boolean passive = core.role() == RaftRole.FOLLOWER || core.role() == RaftRole.LEARNER;
        if (nowNanos - nextRoundNanos < 0 || passive) {
            return;
        }
        nextRoundNanos = nowNanos + links.probeIntervalNanos();
        for (NodeId member : core.membership().members().keySet()) {
            boolean isInDoubt = hasHistory ? !links.isKnownToBeSupported(member) : links.isTooOld(member);
            if (isInDoubt && !member.equals(core.self())) {
                probeIfDue(member, LevelProbe.NO_SURVEY);
            }
        }
    }

    long intervalNanos() {
        return links.probeIntervalNanos();
    }

    void probeIfDue(NodeId peer, long nonce) {
        if (links.takeProbeTurn(peer)) {
            probe(peer, nonce);
        }
    }

    void probe(NodeId peer, long nonce) {
        send(peer, MessageCodec.encode(new LevelProbe(core.self(), peer, nonce)));
    }

    void askForLeader(NodeId peer) {
        send(peer, MessageCodec.encode(new LeaderProbe(core.self(), peer)));
    }

    void showHeaderIfDue(NodeId peer) {
        if (links.takeNoticeTurn(peer)) {
            showHeader(peer);
        }
    }

    void showHeader(NodeId peer) {
        sendWithHeader(new LevelReply(core.self(), peer, LevelProbe.NO_SURVEY));
    }

    void refuseIfDue(NodeId peer) {
        if (links.takeNoticeTurn(peer)) {
            sendWithHeader(new HistoryRefusal(core.self(), peer));
        }
    }

    void sendWithHeader(Message message) {
        send(message.to(), MessageCodec.encode(headerWriter.noticeFor(message.to()), message));
    }

    private void send(NodeId peer, List<ByteBuffer> parts) {
        transport.send(peer, new Frame(Sender.GROUP, Lane.URGENT, parts));
        transport.flush();
    }
}
