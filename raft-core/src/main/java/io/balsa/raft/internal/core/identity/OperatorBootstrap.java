package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * An operator's request to bootstrap. The node surveys the initial members, and starts an election only if all of them are empty (H3). Nodes 2
 * and 3 are wiped, and a script repeats the request. Node 1 then either reports its history or is silent, and both refuse the request.
 *
 * <p>A survey's replies are passed by node, and include this node's own facts.
 */
public final class OperatorBootstrap {

    /** Why the request fails. */
    public enum Reason {
        THIS_NODE_HAS_DATA,
        NOT_A_VOTER,
        MEMBERS_HAVE_DATA,
        MEMBERS_HAVE_EVIDENCE,
        /** See {@link #byMemberList}. */
        LISTS_DIFFER,
        MEMBERS_SILENT,
        /** The nodes hold the first entry of a bootstrap that has not finished. */
        MEMBERS_HAVE_FIRST_ENTRY,
        /** The election may still succeed. */
        TIMED_OUT
    }

    /** Members that have just started may need a few election timeouts to connect. */
    private static final int MAX_SURVEYS = 5;

    private final ServerFacts server;
    private final HistoryFacts log;
    private final FirstElection election;
    private final long despite;
    private int surveys;
    private boolean campaigned; // whether the current survey has led to an election
    private boolean everCampaigned;

    /** @param despite the id of a history that the operator has given up; 0 if there is none */
    public OperatorBootstrap(ServerFacts server, HistoryFacts log, FirstElection election, long despite) {
        this.server = server;
        this.log = log;
        this.election = election;
        this.despite = despite;
    }

    /** Returns whether the core must start the election now, because the survey has just shown that all members are empty. */
    public boolean start(SortedMap<NodeId, ? extends PeerFacts> replies) {
        if (campaigned
                || !election.isActive()
                || election.isInRequestedElection()
                || !silent(replies).isEmpty()
                || existingCluster(replies).isPresent()
                || !withFirstEntry(replies).isEmpty()
                || byMemberList(replies).size() > 1) {
            return false;
        }
        campaigned = true;
        everCampaigned = true;
        Map<NodeId, Long> stores = new TreeMap<>();
        replies.forEach((id, member) -> stores.put(id, member.storeId()));
        election.request(stores, despite);
        return true;
    }

    /** Any committed history fulfils the request, except the history that the operator has given up. */
    public boolean isDone() {
        return log.isEstablished() && log.committedHistory().id() != despite;
    }

    /** Why this node, which is not {@linkplain #isDone done}, can never serve the request. */
    public Optional<Refusal<Reason>> refusal() {
        return Refusal.when(log.isEstablished() || server.membershipIndex() > 0, Reason.THIS_NODE_HAS_DATA)
                .or(() -> Refusal.when(!server.membership().isVoter(server.self()), Reason.NOT_A_VOTER));
    }

    /** Ends an expired survey. Returns the failure of the request, or nothing if another survey should follow. */
    public Optional<Refusal<Reason>> afterSurvey(SortedMap<NodeId, ? extends PeerFacts> replies) {
        campaigned = false;
        boolean isLast = ++surveys == MAX_SURVEYS;
        if (everCampaigned) {
            return Refusal.when(isLast, Reason.TIMED_OUT);
        }
        boolean isEmpty = server.lastIndex() == 0;
        Optional<Refusal<Reason>> lasting = existingCluster(replies)
                .filter(_ -> isLast || server.leader().isEmpty())
                .or(() -> Refusal.when(isEmpty && byMemberList(replies).size() > 1, Reason.LISTS_DIFFER));
        if (lasting.isPresent() || !isLast) {
            return lasting;
        }
        return Refusal.ifAny(silent(replies), Reason.MEMBERS_SILENT)
                .filter(_ -> isEmpty)
                .or(() -> Refusal.ifAny(withFirstEntry(replies), Reason.MEMBERS_HAVE_FIRST_ENTRY))
                .or(() -> Refusal.when(true, Reason.TIMED_OUT));
    }

    private List<NodeId> silent(SortedMap<NodeId, ? extends PeerFacts> replies) {
        return server.membership().members().keySet().stream()
                .filter(id -> !replies.containsKey(id))
                .toList();
    }

    private static List<NodeId> withFirstEntry(SortedMap<NodeId, ? extends PeerFacts> replies) {
        return matching(replies, (_, member) -> member.history().exists());
    }

    private Optional<Refusal<Reason>> existingCluster(SortedMap<NodeId, ? extends PeerFacts> replies) {
        List<NodeId> informed =
                matching(replies, (id, member) -> evidenceOf(id, member) != 0 && evidenceOf(id, member) != despite);
        return Refusal.ifAny(matching(replies, (_, member) -> member.established()), Reason.MEMBERS_HAVE_DATA)
                .or(() -> Refusal.ifAny(informed, Reason.MEMBERS_HAVE_EVIDENCE));
    }

    /** This node may have gained evidence since the survey began. */
    public long evidenceOf(NodeId id, PeerFacts member) {
        return id.equals(server.self()) ? election.heardOf() : member.heardOf();
    }

    private static List<NodeId> matching(
            SortedMap<NodeId, ? extends PeerFacts> replies, BiPredicate<NodeId, PeerFacts> test) {
        return replies.entrySet().stream()
                .filter(reply -> test.test(reply.getKey(), reply.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Groups the nodes by their list of initial members, with the largest group first. Nodes with different lists could
     * form two majorities, and this node's addresses would replace the addresses in the other lists. Earlier releases
     * do not report their list.
     */
    public List<List<NodeId>> byMemberList(SortedMap<NodeId, ? extends PeerFacts> replies) {
        Map<Report.EmptyMember, List<NodeId>> nodes = new LinkedHashMap<>();
        nodes.put(Report.EmptyMember.of(server.membership()), new ArrayList<>(List.of(server.self())));
        replies.forEach((id, reply) -> {
            if (reply.report() instanceof Report.EmptyMember member) {
                Report.EmptyMember known = nodes.keySet().stream()
                        .filter(member::agreesWith)
                        .findFirst()
                        .orElse(member);
                nodes.computeIfAbsent(known, _ -> new ArrayList<>()).add(id);
            }
        });
        return nodes.values().stream()
                .sorted(Comparator.comparingInt(same -> -same.size()))
                .toList();
    }
}
