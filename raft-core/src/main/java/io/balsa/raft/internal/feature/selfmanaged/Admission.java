package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.Levels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.health.NewAddresses;
import io.balsa.raft.internal.runtime.health.TransportChecks;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Judges requests to join, and holds the requests that the leader has not yet acted on. A request never changes an
 * existing member. Consensus thread only.
 */
public final class Admission {

    /** Requests beyond this limit are dropped, and their senders repeat them. */
    private static final int MAX_REQUESTS = 64;

    private record Request(JoinProbe joinProbe, long receivedNanos) {}

    private final RaftCore core;
    private final GroupLog log;
    private final NodeParts parts;
    private final long timeoutNanos;
    private final Map<NodeId, Request> requests = new TreeMap<>();

    public Admission(RaftCore core, GroupLog log, NodeParts parts) {
        this.core = core;
        this.log = log;
        this.parts = parts;
        timeoutNanos = parts.config().electionTimeout().toNanos();
    }

    /** Why the sender cannot join, as far as this node knows. The text is worded for the sender's health report. */
    public Optional<String> refusal(JoinProbe joinProbe) {
        Member sender = joinProbe.sender();
        NewAddresses addresses = NewAddresses.of(parts.transport());
        for (Member member : core.membership().members().values()) {
            boolean sameId = member.id().equals(sender.id());
            if (addresses.contradicts(sender, member)) {
                return Optional.of(
                        sameId
                                ? "a member with its id is at " + member.address()
                                        + "; use another id, or change that member's address or remove it"
                                : "node " + member.id().value()
                                        + " is a member with its address; use that id or another address, or remove that member");
            } else if (sameId) {
                return Optional.empty();
            }
        }
        return misfit(MessageHeader.of(joinProbe.header())).or(() -> obstacle(sender));
    }

    private Optional<String> misfit(MessageHeader sender) {
        History own = log.committed().history();
        Levels levels = log.committed().levels();
        if (!log.isEstablished()) {
            return Optional.of(
                    "the cluster has no history id; activate library level 2 or higher ('features activate')");
        } else if (sender.established()
                && sender.history().id() != own.id()
                && own.forkFrom(sender.history()).isEmpty()) {
            return Optional.of("its data has history " + sender.history() + " and the cluster's has " + own
                    + "; stop it, move its data away and let it join empty");
        } else if (!sender.supported().includes(levels)) {
            return Optional.of("it supports " + sender.supported() + " and the cluster runs at " + levels);
        }
        return Optional.empty();
    }

    private Optional<String> obstacle(Member sender) {
        if (log.isPolicyPaused()) {
            return Optional.of("the membership policy is paused");
        } else if (core.membership().members().size() >= Membership.MAX_MEMBERS) {
            return Optional.of("the cluster already has " + Membership.MAX_MEMBERS + " members");
        }
        try {
            new TransportChecks(parts.transport(), parts.config())
                    .checkChange(core.membership(), List.of(sender), parts::withOverride);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("the transport cannot serve it: " + e.getMessage());
        }
    }

    /** Whether the join probe asks to join, and its sender is a non-member that may be added. */
    public boolean accepts(JoinProbe joinProbe) {
        return joinProbe.joins()
                && !core.membership().contains(joinProbe.sender().id())
                && includesLatestMembership(joinProbe.heard())
                && refusal(joinProbe).isEmpty();
    }

    /**
     * A request that was sent before the latest membership was appended may predate its sender's removal, and may come from a process
     * that has ended since. A node that still wants to join hears of the new entry in the reply, and asks again. A position beyond
     * this log may come from the history before a restore, and proves nothing.
     */
    private boolean includesLatestMembership(LogPosition heard) {
        long index = core.membershipIndex();
        return heard.index() <= core.lastIndex()
                && heard.term() <= core.currentTerm()
                && heard.isAtLeastAsUpToDateAs(new LogPosition(index, core.termAt(Math.max(index, core.baseIndex()))));
    }

    public void add(JoinProbe joinProbe, long nowNanos) {
        NodeId id = joinProbe.sender().id();
        if (requests.size() < MAX_REQUESTS || requests.containsKey(id)) {
            requests.put(id, new Request(joinProbe, nowNanos));
        }
    }

    /** The node to add next. Forgets the requests that are granted, refused or no longer repeated. */
    public Optional<Member> next(long nowNanos) {
        requests.values()
                .removeIf(request -> nowNanos - request.receivedNanos >= timeoutNanos || !accepts(request.joinProbe));
        return requests.values().stream()
                .map(request -> request.joinProbe.sender())
                .findFirst();
    }
}
