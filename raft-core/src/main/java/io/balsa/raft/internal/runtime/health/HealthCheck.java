package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.shared.support.WitnessStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One evaluation of a node's health, from its status, its condition and its watchdog. */
public final class HealthCheck {

    /** The problem of a replica whose removal a peer has reported. Its own membership and lack of a leader say nothing more. */
    public static final Problem OBSOLETE = new Problem(
            Kind.NO_MEMBER, "this server was removed from the group, so its replica is obsolete and can be deleted");

    private final RaftStatus status;
    private final NodeParts parts;
    private final Optional<Move> move;
    private final Watchdog watchdog;
    private final long catchUpGoal;
    private final boolean serves;
    private final long diskStallNanos;
    private final List<NodeId> missingVoters;
    private final List<PeerProgress> followers;
    private final List<NodeId> awaitedForWitness;
    private final List<Problem> problems = new ArrayList<>();

    /** @param serves whether no {@link Impairment} keeps traffic away, and the node is not a sole voter beside another history's leader */
    public HealthCheck(
            RaftStatus status,
            NodeParts parts,
            Optional<Move> move,
            Watchdog watchdog,
            long catchUpGoal,
            List<NodeId> missingVoters,
            List<PeerProgress> followers,
            List<NodeId> awaitedForWitness,
            boolean serves,
            long diskStallNanos) {
        this.diskStallNanos = diskStallNanos;
        this.serves = serves;
        this.missingVoters = missingVoters;
        this.followers = followers;
        this.awaitedForWitness = awaitedForWitness;
        this.catchUpGoal = catchUpGoal;
        this.status = status;
        this.parts = parts;
        this.move = move;
        this.watchdog = watchdog;
    }

    public static RaftHealth stopped(String sentence) {
        return new RaftHealth(false, false, List.of(new Problem(Kind.STOPPED, sentence)));
    }

    public RaftHealth judge(List<MemberStatus> members, List<Problem> known, Optional<String> hostStall) {
        hostStall.ifPresent(stall -> report(Kind.STALLED, stall));
        problems.addAll(known);
        boolean obsolete = known.contains(OBSOLETE);
        if (status.leader().isEmpty() && !obsolete) {
            report(Kind.NO_LEADER, "this server knows no leader" + whyNoElection());
        }
        boolean isMember =
                status.membership().members().containsKey(status.identity().node());
        if (!isMember && known.stream().noneMatch(problem -> problem.kind() == Kind.NO_MEMBER)) {
            report(Kind.NO_MEMBER, "this server is not a member of the cluster");
        }
        if (status.diskFull()) {
            report(Kind.DISK_FULL, "the disk is full; commands are rejected until space is freed");
        }
        if (diskStallNanos > 0) {
            report(
                    Kind.DISK_STALLED,
                    "the disk has been stalled for "
                            + Duration.ofNanos(diskStallNanos).toMillis() + " ms");
        }
        checkProgress();
        members.forEach(this::checkPeer);
        followers.forEach(this::checkFrames);
        followers.forEach(this::checkDisk);
        watchdog.stalls().forEach(stall -> report(Kind.STALLED, stall));
        AddressReport.problems(parts, status, move).forEach(problem -> report(Kind.ADDRESS, problem));
        parts.transport().duplicateIds().forEach(problem -> report(Kind.DUPLICATE_ID, problem));
        parts.transport().failingTasks().forEach(task -> report(Kind.TASK_FAILING, task));
        parts.events().failures().forEach(logger -> report(Kind.TASK_FAILING, logger));
        boolean inGroup = isMember && status.leader().isPresent() && status.lastIndex() > 0 && hasQuorum(members);
        if (parts.options().selfManaged().isPresent()) {
            status.membership().learners().forEach(this::nameForReleasedDoctors);
        }
        return new RaftHealth(true, inGroup && serves && hostStall.isEmpty(), problems);
    }

    /**
     * A released {@code doctor} knows that a spare's silence needs no operator only if the sentence begins with the
     * short form of its id. With any other wording, it would exit with {@code UNHEALTHY}.
     */
    private void nameForReleasedDoctors(NodeId spare) {
        String name = "node " + spare.value() + " ";
        problems.replaceAll(problem -> (problem.kind() == Kind.PEER_SILENT || problem.kind() == Kind.PEER_LAGS)
                        && problem.sentence().startsWith(name)
                ? new Problem(
                        problem.kind(),
                        "n" + spare.value() + " " + problem.sentence().substring(name.length()))
                : problem);
    }

    /** Without {@code checkQuorum}, a leader that hears no quorum stays the leader, but can serve nothing. */
    private boolean hasQuorum(List<MemberStatus> members) {
        Membership membership = status.membership();
        return !status.isLeader()
                || (hearsMajority(membership.voters(), members)
                        && (!membership.isJoint() || hearsMajority(membership.outgoingVoters(), members)));
    }

    private boolean hearsMajority(Set<NodeId> voters, List<MemberStatus> members) {
        long silent = members.stream()
                .filter(member -> voters.contains(member.id())
                        && member.lastContact().orElse(Duration.ZERO).toNanos() >= watchdog.thresholdNanos())
                .count();
        return 2 * silent < voters.size();
    }

    /** An empty node has a problem of its own that names what it waits for. */
    private String whyNoElection() {
        return missingVoters.isEmpty() || status.lastIndex() == 0
                ? ""
                : ", and its last election lacked the votes of " + NodeLog.named(missingVoters)
                        + " (down, unreachable or without data)";
    }

    private void checkProgress() {
        if (status.commitIndex() < catchUpGoal) {
            report(
                    Kind.BEHIND,
                    "this server is catching up: it has " + status.commitIndex() + " of at least " + catchUpGoal
                            + " committed entries");
        } else if (status.lastIndex() == 0 && status.leader().isPresent()) {
            report(Kind.BEHIND, "this server has heard from the leader, but has no entries yet");
        }

        if (watchdog.isRestoring()) {
            report(Kind.BEHIND, "the state machine is being restored from a snapshot");
        }
    }

    private void checkPeer(MemberStatus member) {
        if (!status.isLeader() || member.id().equals(status.identity().node())) {
            return;
        }
        member.lastContact()
                .filter(contact -> contact.compareTo(parts.config().silenceThreshold()) >= 0)
                .ifPresent(contact -> report(
                        Kind.PEER_SILENT,
                        "node " + member.id().value() + " has been silent for " + contact.toMillis() + " ms"));
    }

    private void checkFrames(PeerProgress follower) {
        Oversize.whyTooLargeFor(parts.transport(), follower.id(), follower.largestMessageBytes())
                .ifPresent(problem -> report(Kind.PEER_LAGS, problem));
    }

    private void checkDisk(PeerProgress follower) {
        if (follower.readiness() == Readiness.DISK_FULL && follower.silentNanos() < watchdog.thresholdNanos()) {
            String state = WitnessStores.isWitness(follower.storeId())
                    ? " is a witness with little disk space, so " + effectOfShortWitness()
                    : " stores no commands, because its disk is full";
            report(Kind.PEER_LAGS, "node " + follower.id().value() + state);
        }
    }

    private String effectOfShortWitness() {
        return awaitedForWitness.isEmpty()
                ? "commands are refused whenever a quorum needs it"
                : "the leader is refusing commands now, and waits for " + NodeLog.named(awaitedForWitness)
                        + " to catch up";
    }

    private void report(Kind kind, String sentence) {
        problems.add(new Problem(kind, sentence));
    }
}
