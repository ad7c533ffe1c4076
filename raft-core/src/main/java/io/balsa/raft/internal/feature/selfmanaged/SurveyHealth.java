package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.BootstrapSurvey;
import io.balsa.raft.internal.core.identity.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the operator why the {@link BootstrapSurvey} holds this node back. Runs on the consensus thread. */
record SurveyHealth(RaftCore core, BootstrapSurvey survey, Membership initial, ListeningTime listening) {

    private static final String REMEDY =
            "; start the other voters, or follow 'Quorum loss' in docs/operating/recovery.md if a majority lost their disks";
    private static final String NOT_YET = ", and does not bootstrap yet: ";
    private static final String PARTIAL = "this server has only the first entries of the log, and ";

    Optional<Problem> problem(long nowNanos) {
        return core.leader().isPresent()
                ? Optional.empty()
                : survey.refusal(nowNanos, listening.lastsAt(nowNanos))
                        .map(refusal -> describe(refusal, listening.describe(nowNanos)));
    }

    private Problem describe(Refusal<BootstrapSurvey.Reason> refusal, Optional<String> listens) {
        String nodes = named(refusal.nodes());
        String ownState = core.lastIndex() == 0
                ? "this server is empty"
                : "this server has no entry that it knows to be committed";
        return switch (refusal.reason()) {
            case NODES_HAVE_DATA ->
                new Problem(
                        Kind.CANNOT_VOTE,
                        ownState + ", but the cluster's data is on " + nodes
                                + ", so it waits for a leader and does not bootstrap again" + REMEDY);
            case MEMBERS_SILENT ->
                awaits(ownState
                        + ", and bootstraps only when all initial members report that they have no data; it waits for "
                        + nodes + ". Each must be running, reachable in both directions and self-managed"
                        + listens.map(why -> ". Also, " + why).orElse(""));
            case MEMBERS_OBJECT ->
                awaits(ownState + NOT_YET + survey.objectionOf(refusal.nodes().getFirst()));
            case LISTENING_WHILE_EMPTY -> awaits(ownState + NOT_YET + listens.orElseThrow());
            case VOTERS_SILENT ->
                awaits(PARTIAL + "leads only when all initial voters report that they have no more; it waits for "
                        + nodes);
            case ENTRIES_MISSING ->
                new Problem(
                        Kind.CANNOT_VOTE,
                        "this server has only " + core.lastIndex() + " of at least " + survey.reportedCommitIndex()
                                + " committed entries, so it waits for a leader" + REMEDY);
            case LISTENING_WITH_ENTRIES -> awaits(PARTIAL + "does not lead yet: " + listens.orElseThrow());
        };
    }

    private static Problem awaits(String sentence) {
        return new Problem(Kind.AWAITS_MEMBERS, sentence);
    }

    /** The objection to a join probe from a node with other initial members. */
    String otherMembers() {
        List<Long> ids =
                initial.members().keySet().stream().limit(20).map(NodeId::value).toList();
        return "node " + core.self().value() + " has other initial members, " + ids + "; give all nodes the same";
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
