package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a self-managed initial member out of a bootstrap until all other initial members have recently reported to this process
 * that they have no data (N1). A majority of reports is not enough: nodes 2 and 3 are wiped while node 1 is down, and each tells
 * the other that it is empty.
 *
 * <p>Voters and followers make this check as well as candidates. A candidate that was paused may hold outdated replies.
 * But that candidate needs the support of a wiped node, and the wiped node has asked the members afresh.
 *
 * <p>A similar check applies to a store of an earlier release that holds only the first entries of a log. Such a store
 * may belong to a wiped node that has begun to catch up.
 *
 * <p>A new process also <em>listens</em> for a while, so that members that joined later can report their data. This class only drops messages.
 */
public final class BootstrapSurvey {

    /** What this node waits for. */
    public enum Reason {
        // While it could take part in a bootstrap:
        NODES_HAVE_DATA,
        MEMBERS_SILENT,
        /** See {@link #objectionOf}. */
        MEMBERS_OBJECT,
        LISTENING_WHILE_EMPTY,
        // While it lacks the store ids:
        VOTERS_SILENT,
        /** See {@link #reportedCommitIndex}. */
        ENTRIES_MISSING,
        LISTENING_WITH_ENTRIES
    }

    /** A reply is valid for this many election timeouts, counted from when its join probe was sent. */
    private static final int VALID_TIMEOUTS = 4;

    private final ServerFacts server;
    private final HistoryFacts log;
    private final Membership initial;
    private final long validNanos;

    private final Map<NodeId, JoinProbeReply> answers = new TreeMap<>(); // the latest reply of each initial member
    /** A node that is not an initial member, and has sent a message with a committed history. */
    private @Nullable NodeId laterSurvivor;

    private long reportedCommitIndex;

    public BootstrapSurvey(ServerFacts server, HistoryFacts log, Membership initial, long timeoutNanos) {
        this.server = server;
        this.log = log;
        this.initial = initial;
        validNanos = VALID_TIMEOUTS * timeoutNanos;
    }

    /**
     * A hash of the ids and roles of the initial members. It omits their addresses, which an automatic bootstrap allows
     * to differ from node to node.
     */
    public long initialHash() {
        long hash = 0;
        for (NodeId id : initial.members().keySet()) {
            hash = (hash + (initial.isVoter(id) ? id.value() : -id.value())) * 0x9E3779B97F4A7C15L;
        }
        return hash;
    }

    /** Whether the sender has other initial members. Nodes with different lists could form two majorities. */
    public boolean objectsTo(JoinProbe joinProbe) {
        return joinProbe.initialHash() != initialHash();
    }

    /** Whether this node has a committed history, or entries from before history ids. */
    public boolean hasData() {
        return log.isEstablished() || (server.lastIndex() > 0 && !log.isBootstrapping());
    }

    /** Whether this node could take part in a bootstrap. */
    public boolean isActive() {
        return !hasData() && initial.contains(server.self()) && !isCommitted(log.latestHistory());
    }

    /**
     * Records an initial member's reply. The caller must have checked that the reply answers a join probe of this
     * process.
     */
    public void onAnswer(NodeId from, JoinProbeReply answer) {
        if (initial.contains(from)) {
            answers.merge(from, answer, (old, next) -> next.sentNanos() - old.sentNanos() > 0 ? next : old);
        }
    }

    /**
     * Whether an initial member has reported this history as committed. A node may hold the first entry of a history
     * without knowing that the entry is committed.
     */
    private boolean isCommitted(History history) {
        return history.exists() && answers.values().stream().anyMatch(answer -> answer.historyId() == history.id());
    }

    /**
     * Learns from any message of a peer. An initial member cannot ask the members that joined later, because it does
     * not know them. Those members therefore probe the initial members that would not otherwise hear from them.
     */
    public void observe(NodeId from, PeerFacts peer, long commitIndex) {
        History own = log.latestHistory();
        if (!own.exists() || own.id() == peer.history().id()) {
            reportedCommitIndex = Math.max(reportedCommitIndex, commitIndex);
        }
        if (peer.established() && !initial.contains(from)) {
            laterSurvivor = from;
        }
    }

    /**
     * A node that has data and is not an initial member, if such a node has contacted this one. The node still counts
     * after it has stopped, because a recovery requires stopping it.
     */
    public Optional<NodeId> laterSurvivor() {
        return Optional.ofNullable(laterSurvivor);
    }

    /** Whether the core may see the message. */
    public boolean admits(PeerFacts peer, Message message, long nowNanos, boolean listens) {
        observe(message.from(), peer, message instanceof AppendEntries append ? append.leaderCommit() : 0);
        if (isGranted(message) && lacksStoreIds() && !mayLead(nowNanos, listens)) {
            return false;
        }
        return !isActive()
                || peer.established()
                || isCommitted(peer.history())
                || !advancesBootstrap(peer, message)
                || bootstrapRefusal(nowNanos, listens).isEmpty();
    }

    /** What this node is waiting for, if anything. */
    public Optional<Refusal<Reason>> refusal(long nowNanos, boolean listens) {
        if (isActive()) {
            return bootstrapRefusal(nowNanos, listens);
        }
        return lacksStoreIds() ? leadershipRefusal(nowNanos, listens) : Optional.empty();
    }

    private Optional<Refusal<Reason>> bootstrapRefusal(long nowNanos, boolean listens) {
        List<NodeId> objecting = answers.keySet().stream()
                .filter(id -> !objectionOf(id).isEmpty())
                .toList();
        return Refusal.ifAny(survivors(), Reason.NODES_HAVE_DATA)
                .or(() -> Refusal.ifAny(unheard(nowNanos), Reason.MEMBERS_SILENT))
                .or(() -> Refusal.ifAny(objecting, Reason.MEMBERS_OBJECT))
                .or(() -> Refusal.when(listens, Reason.LISTENING_WHILE_EMPTY));
    }

    /** The reason that an empty member has given against a bootstrap; an empty string if it gave none. */
    public String objectionOf(NodeId member) {
        JoinProbeReply answer = answers.get(member);
        return answer == null || answer.hasData() ? "" : answer.refusal();
    }

    /** Whether this is the store of an earlier release, and its log names no stores yet. */
    public boolean lacksStoreIds() {
        return UnnamedStores.lacksStoreIds(server, initial);
    }

    private boolean mayLead(long nowNanos, boolean listens) {
        return leadershipRefusal(nowNanos, listens).isEmpty() && UnnamedStores.hasLatestLog(server, initial, answers);
    }

    private Optional<Refusal<Reason>> leadershipRefusal(long nowNanos, boolean listens) {
        return Refusal.ifAny(unheard(nowNanos).stream().filter(initial::isVoter).toList(), Reason.VOTERS_SILENT)
                .or(() -> Refusal.when(reportedCommitIndex > server.lastIndex(), Reason.ENTRIES_MISSING))
                .or(() -> Refusal.when(listens, Reason.LISTENING_WITH_ENTRIES));
    }

    /** The highest commit index that a node of this history has sent. */
    public long reportedCommitIndex() {
        return reportedCommitIndex;
    }

    /** A peer with entries but no history id belongs to a cluster of an earlier release. */
    private static boolean advancesBootstrap(PeerFacts peer, Message message) {
        boolean hasFirstEntry = peer.history().exists();
        return switch (message) {
            case RequestVote request -> hasFirstEntry || request.last().index() == 0;
            case PreVote request -> hasFirstEntry || request.last().index() == 0;
            case AppendEntries _, Heartbeat _, InstallSnapshot _ -> hasFirstEntry;
            // A removal inquiry is dropped too, because an empty node's reply would contradict the peers that know of
            // the removal.
            default -> isGranted(message) || message instanceof RemovalInquiry;
        };
    }

    private static boolean isGranted(Message message) {
        return (message instanceof RequestVoteReply vote && vote.granted())
                || (message instanceof PreVoteReply preVote && preVote.granted());
    }

    private List<NodeId> survivors() {
        List<NodeId> survivors = new ArrayList<>(answers.keySet());
        survivors.removeIf(id -> !Objects.requireNonNull(answers.get(id)).hasData());
        laterSurvivor().ifPresent(survivors::add);
        return survivors;
    }

    private List<NodeId> unheard(long nowNanos) {
        return initial.members().keySet().stream()
                .filter(id -> !id.equals(server.self()) && !isRecent(answers.get(id), nowNanos))
                .toList();
    }

    private boolean isRecent(@Nullable JoinProbeReply answer, long nowNanos) {
        return answer != null && nowNanos - answer.sentNanos() < validNanos;
    }
}
