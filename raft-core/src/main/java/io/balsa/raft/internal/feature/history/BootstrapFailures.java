package io.balsa.raft.internal.feature.history;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.OperatorBootstrap;
import io.balsa.raft.internal.core.identity.Refusal;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** Turns the refusal of an operator's bootstrap into the exception for that operator. */
record BootstrapFailures(RaftCore core, OperatorBootstrap request, SortedMap<NodeId, MessageHeader> replies) {

    private static final int MAX_LISTED = 20;

    RaftException of(Refusal<OperatorBootstrap.Reason> refusal) {
        NodeId id = refusal.nodes().isEmpty() ? core.self() : refusal.nodes().getFirst();
        MessageHeader header = Objects.requireNonNullElse(replies.get(id), MessageHeader.ABSENT);
        String node = "node " + id.value();
        return switch (refusal.reason()) {
            case THIS_NODE_HAS_DATA -> refused(ChangeRefusal.HISTORY_EXISTS, node + " has the cluster's data");
            case NOT_A_VOTER -> refused(ChangeRefusal.NOT_A_VOTER, node + " is not an initial voter");
            case MEMBERS_HAVE_DATA ->
                refused(ChangeRefusal.HISTORY_EXISTS, node + " has the data of history " + header.history());
            case MEMBERS_HAVE_EVIDENCE ->
                refused(
                        ChangeRefusal.HISTORY_EXISTS,
                        node + " has heard of a cluster with history " + History.of(request.evidenceOf(id, header))
                                + "; start the nodes that have its data or, if that data is lost or unwanted, bootstrap despite this history");
            case LISTS_DIFFER ->
                refused(ChangeRefusal.MEMBERSHIP_HAS_CHANGED, describeDifference(request.byMemberList(replies)));
            case MEMBERS_SILENT ->
                refused(
                        ChangeRefusal.MEMBER_SILENT,
                        NodeLog.named(refusal.nodes())
                                + " did not reply; start all initial members, and check their addresses and credentials");
            case MEMBERS_HAVE_FIRST_ENTRY ->
                refused(
                        ChangeRefusal.HISTORY_EXISTS,
                        "an earlier bootstrap has not finished, and its first entry is on "
                                + NodeLog.named(refusal.nodes())
                                + "; start the members that took part in it or, if their disks are lost, empty the directories that hold this entry");
            case TIMED_OUT ->
                new OutcomeUnknownException(
                        "the bootstrap did not finish in time; check the health of the initial members, and repeat it");
        };
    }

    private String describeDifference(List<List<NodeId>> lists) {
        List<NodeId> differing =
                lists.stream().skip(1).flatMap(List::stream).sorted().toList();
        List<String> own = core.membership().members().values().stream()
                .limit(MAX_LISTED)
                .map(this::describe)
                .toList();
        return "the initial members of " + NodeLog.named(differing) + " differ from those of "
                + NodeLog.named(lists.getFirst()) + " in their " + differingFields()
                + "; node " + core.self().value() + " lists " + own + ". Restart the nodes with the same list";
    }

    private String describe(Member member) {
        return member.id().value() + "=" + member.address()
                + (core.membership().isVoter(member.id()) ? "" : " as a learner")
                + (member.priority() == 0 ? "" : " with priority " + member.priority());
    }

    private String differingFields() {
        Report.EmptyMember own = Report.EmptyMember.of(core.membership());
        Set<String> fields = new TreeSet<>();
        for (MessageHeader reply : replies.values()) {
            if (reply.report() instanceof Report.EmptyMember other && !own.agreesWith(other)) {
                fields.add(own.differenceFrom(other)
                        .map(BootstrapFailures::named)
                        .orElse("ids, roles, priorities or addresses as written"));
            }
        }
        return String.join(" and ", fields);
    }

    private static String named(Report.EmptyMember.Field field) {
        return switch (field) {
            case IDS_OR_ROLES -> "ids or roles";
            case ADDRESSES -> "addresses (a node that reaches a member at another address needs an address override)";
            case PRIORITIES -> "priorities ('balsa witness' takes them in --priorities)";
        };
    }

    private static RaftException refused(ChangeRefusal reason, String cause) {
        return new ChangeRefusedException(reason, "cannot bootstrap: " + cause);
    }
}
