package io.balsa.raft.runtime.feature.selfmanaged;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.identity.History;
import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.Greeting;
import io.balsa.raft.message.GreetingReply;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.InstallSnapshot;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.RemovalInquiry;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.feature.history.GroupLog;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an initial member out of a bootstrap until all other initial members have recently reported to this process
 * that they have no data. A majority of reports is not enough, because two wiped disks are a majority of three.
 *
 * <p>Voters and followers make this check as well as candidates. A candidate that was paused may hold outdated replies.
 * But that candidate needs the support of a wiped node, and the wiped node has asked the members afresh.
 *
 * <p>A similar check applies to a store of an earlier release that holds only the first entries of a log. Such a store
 * may belong to a wiped node that has begun to catch up.
 *
 * <p>This class only drops messages. Runs on the consensus thread.
 */
public final class BootstrapSurvey {

    /** A reply is valid for this many election timeouts, counted from when its greeting was sent. */
    private static final int VALID_TIMEOUTS = 4;

    private final RaftCore core;
    private final GroupLog log;
    private final Membership initial;
    private final long validNanos;
    private final ListeningTime listening;
    private final Map<NodeId, GreetingReply> answers = new TreeMap<>(); // the latest reply of each initial member
    /** A node that is not an initial member, and has sent a message with a committed history. */
    private @Nullable NodeId laterSurvivor;

    private long reportedCommitIndex; // the highest commit index that a node of this history has sent

    public BootstrapSurvey(
            RaftCore core, GroupLog log, Membership initial, long timeoutNanos, ListeningTime listening) {
        this.core = core;
        this.log = log;
        this.initial = initial;
        validNanos = VALID_TIMEOUTS * timeoutNanos;
        this.listening = listening;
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

    /**
     * Why this empty node will not bootstrap with the sender; empty if both have the same initial members. Nodes with
     * different lists could form two majorities.
     */
    public Optional<String> objection(Greeting greeting) {
        if (greeting.initialHash() == initialHash()) {
            return Optional.empty();
        }
        List<Long> ids =
                initial.members().keySet().stream().limit(20).map(NodeId::value).toList();
        return Optional.of(
                "node " + core.self().value() + " has other initial members, " + ids + "; give all nodes the same");
    }

    /** The reason why this node may not bootstrap, even if all initial members are empty. */
    private Optional<String> obstacle(long nowNanos) {
        return answers.values().stream()
                .filter(answer -> !answer.hasData() && !answer.refusal().isEmpty())
                .map(GreetingReply::refusal)
                .findFirst()
                .or(() -> listening.describe(nowNanos));
    }

    /** Whether this node has a committed history, or entries from before history ids. */
    public boolean hasData() {
        return log.isEstablished() || (core.lastIndex() > 0 && !log.isBootstrapping());
    }

    /** Whether this node could take part in a bootstrap. */
    public boolean isActive() {
        return !hasData()
                && initial.contains(core.self())
                && !isCommitted(log.latest().history());
    }

    /**
     * Whether this voter's log ends before the entry that names the store ids. Such a voter would count the votes of
     * wiped nodes. False for a marked store, which the core keeps safe without this check.
     */
    public boolean lacksStoreIds() {
        Membership membership = core.membership();
        return !core.isMarked()
                && membership.storeOf(core.self()) == 0
                && membership.isVoter(core.self())
                && core.lastIndex() > 0
                && membership.voters().equals(initial.voters())
                && membership.voters().stream().allMatch(id -> membership.storeOf(id) == 0);
    }

    /** The end of this node's log. */
    public LogPosition last() {
        return new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
    }

    /**
     * Records an initial member's reply. The caller must have checked that the reply answers a greeting of this
     * process.
     */
    public void onAnswer(NodeId from, GreetingReply answer) {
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
     * Whether every other voter has recently reported a log that is no more up to date than this node's, and no node
     * has reported a commit index beyond this node's log. At least one voter always passes this test, unless all voters
     * have lost committed entries.
     */
    private boolean hasLatestLog(long nowNanos) {
        return unheardVoters(nowNanos).isEmpty()
                && !listening.lastsAt(nowNanos)
                && reportedCommitIndex <= core.lastIndex()
                && answers.entrySet().stream()
                        .filter(answer -> initial.isVoter(answer.getKey()))
                        .allMatch(answer ->
                                last().isAtLeastAsUpToDateAs(answer.getValue().last()));
    }

    private List<NodeId> unheardVoters(long nowNanos) {
        return unheard(nowNanos).stream().filter(initial::isVoter).toList();
    }

    /**
     * Learns from any message of a peer. An initial member cannot ask the members that joined later, because it does
     * not know them. Those members therefore greet the initial members that would not otherwise hear from them.
     */
    public void observe(NodeId from, Stamp peer, long commitIndex) {
        History own = log.latest().history();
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
    public boolean admits(Stamp peer, Message message, long nowNanos) {
        observe(message.from(), peer, message instanceof AppendEntries append ? append.leaderCommit() : 0);
        if (isGranted(message) && lacksStoreIds() && !hasLatestLog(nowNanos)) {
            return false;
        }
        return !isActive()
                || peer.established()
                || isCommitted(peer.history())
                || !advancesBootstrap(peer, message)
                || (survivors().isEmpty()
                        && unheard(nowNanos).isEmpty()
                        && obstacle(nowNanos).isEmpty());
    }

    /** A peer with entries but no history id belongs to a cluster of an earlier release. */
    private static boolean advancesBootstrap(Stamp peer, Message message) {
        boolean hasFirstEntry = peer.history().exists();
        if (message instanceof RequestVote request) {
            return hasFirstEntry || request.last().index() == 0;
        } else if (message instanceof PreVote request) {
            return hasFirstEntry || request.last().index() == 0;
        } else if (message instanceof AppendEntries
                || message instanceof Heartbeat
                || message instanceof InstallSnapshot) {
            return hasFirstEntry;
        }
        // A removal inquiry is dropped too, because an empty node's reply would contradict the peers that know of the
        // removal.
        return isGranted(message) || message instanceof RemovalInquiry;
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
                .filter(id -> !id.equals(core.self()) && !isRecent(answers.get(id), nowNanos))
                .toList();
    }

    private boolean isRecent(@Nullable GreetingReply answer, long nowNanos) {
        return answer != null && nowNanos - answer.sentNanos() < validNanos;
    }

    /** What this node is waiting for, if anything. */
    public Optional<Problem> problem(long nowNanos) {
        if (core.leader().isPresent()) {
            return Optional.empty();
        }
        if (!isActive()) {
            return lacksStoreIds()
                    ? awaitedVoters(nowNanos).or(this::missingEntries).or(() -> stillListening(nowNanos))
                    : Optional.empty();
        }
        if (!survivors().isEmpty()) {
            return Optional.of(new Problem(
                    Kind.CANNOT_VOTE,
                    "this server is empty, but the cluster's data is on " + named(survivors())
                            + ", so it waits for a leader and does not bootstrap again; start the other voters, or follow 'Quorum loss' in the"
                            + " operations guide if a majority lost their disks"));
        }
        return Optional.of(unheard(nowNanos))
                .filter(unheard -> !unheard.isEmpty())
                .map(unheard -> new Problem(
                        Kind.AWAITS_MEMBERS,
                        "this server is empty, and bootstraps only when all initial members"
                                + " report that they have no data; it waits for " + named(unheard)
                                + ". Each must be running, reachable in both directions and self-managed"
                                + listening
                                        .describe(nowNanos)
                                        .map(why -> ". Also, " + why)
                                        .orElse("")))
                .or(() -> obstacle(nowNanos)
                        .map(obstacle -> new Problem(
                                Kind.AWAITS_MEMBERS, "this server is empty, and does not bootstrap yet: " + obstacle)));
    }

    private Optional<Problem> awaitedVoters(long nowNanos) {
        return Optional.of(unheardVoters(nowNanos))
                .filter(unheard -> !unheard.isEmpty())
                .map(unheard -> new Problem(
                        Kind.AWAITS_MEMBERS,
                        "this server has only the first entries of the log, and leads only when all initial voters"
                                + " report that they have no more; it waits for " + named(unheard)));
    }

    private Optional<Problem> stillListening(long nowNanos) {
        return listening
                .describe(nowNanos)
                .map(why -> new Problem(
                        Kind.AWAITS_MEMBERS,
                        "this server has only the first entries of the log, and does not lead yet: " + why));
    }

    private Optional<Problem> missingEntries() {
        if (reportedCommitIndex <= core.lastIndex()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Kind.CANNOT_VOTE,
                "this server has only " + core.lastIndex() + " of at least " + reportedCommitIndex
                        + " committed entries, so it waits for a leader; start the other voters, or follow 'Quorum loss' in the"
                        + " operations guide if a majority lost their disks"));
    }

    private String named(List<NodeId> ids) {
        return ids.stream()
                .map(id -> "node " + id.value()
                        + initial.member(id)
                                .map(member -> " at " + member.address())
                                .orElse(""))
                .collect(Collectors.joining(" and "));
    }
}
