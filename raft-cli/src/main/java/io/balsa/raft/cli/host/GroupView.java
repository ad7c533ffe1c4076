package io.balsa.raft.cli.host;

import io.balsa.raft.cluster.Member;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored replicas of one group on the hosts that reported.
 *
 * @param current the replica whose membership counts
 * @param replicas all replicas, by host id
 */
public record GroupView(Replica current, SortedMap<Long, Replica> replicas) {

    /** Sorts stored replicas into their groups. */
    public static SortedMap<Integer, GroupView> of(Collection<Replica> replicas) {
        SortedMap<Integer, SortedMap<Long, Replica>> byGroup = new TreeMap<>();
        for (Replica replica : replicas) {
            byGroup.computeIfAbsent(replica.group(), _ -> new TreeMap<>()).putIfAbsent(replica.host(), replica);
        }
        SortedMap<Integer, GroupView> groups = new TreeMap<>();
        byGroup.forEach((group, byHost) ->
                groups.put(group, new GroupView(Collections.max(byHost.values(), Replica.FRESHNESS), byHost)));
        return groups;
    }

    public int group() {
        return current.group();
    }

    public Optional<Replica> on(long host) {
        return Optional.ofNullable(replicas.get(host));
    }

    /** A member's own report comes first, because the membership may lack its store, or list a former one. */
    public boolean isWitness(long id) {
        return on(id).map(Replica::isWitness)
                .orElseGet(() -> current.witnesses().contains(id));
    }

    /** The replicas that have entries. */
    public List<Replica> holders() {
        return replicas.values().stream()
                .filter(replica -> replica.lastIndex() > 0)
                .toList();
    }

    /** Whether the leader itself reported, and no membership change is under way. */
    public boolean isSettled() {
        return current.leads() && !current.isChanging();
    }

    /** Whether this replica was removed from the group, or has not been added. It may not know. */
    public boolean isOutsider(Replica replica) {
        return !current.members().isEmpty() && current.member(replica.host()).isEmpty();
    }

    public List<Replica> outsiders() {
        return replicas.values().stream().filter(this::isOutsider).toList();
    }

    /**
     * Explains it if two groups with this id exist: another history has a leader too, or has one of this one's voters. Their terms and
     * indexes cannot be compared, so neither side may be taken for the current one.
     */
    public Optional<String> split() {
        List<Replica> others =
                replicas.values().stream().filter(current::hasOtherHistoryThan).toList();
        if (others.stream().noneMatch(other -> other.leaderId().isPresent() || current.hasVoter(other.host()))) {
            return Optional.empty();
        }
        List<Long> own = replicas.values().stream()
                .filter(replica -> !others.contains(replica))
                .map(Replica::host)
                .toList();
        return Optional.of("group " + group() + " exists twice, with different data: on nodes " + own + " and on "
                + others.stream().map(Replica::host).toList()
                + ". Stop its clients, and back up both sides before you stop the one that does not belong");
    }

    /** Whether no listed replica is a member, and every member has deleted its own. */
    public boolean isLeftover(Hosts hosts) {
        List<Long> members = current.memberIds();
        return !members.isEmpty()
                && outsiders().size() == replicas.size()
                && deletedFrom(hosts).size() == members.size();
    }

    private List<Long> deletedFrom(Hosts hosts) {
        return current.memberIds().stream()
                .filter(host -> on(host).isEmpty() && hosts.hasDeleted(host, group()))
                .toList();
    }

    /** The members that can confirm a read with the leader: the healthy ones first, and among them the leader. */
    public List<Replica> followingLeader(Hosts hosts) throws GroupFailure {
        List<Replica> members = runningMembers(hosts);
        List<Replica> sources = members.stream()
                .filter(replica -> replica.leaderId().isPresent())
                .sorted(Comparator.comparing(
                                (Replica replica) -> !replica.problem().isEmpty())
                        .thenComparing(Replica.FRESHNESS.reversed()))
                .toList();
        if (sources.isEmpty()) {
            throw new GroupFailure("it has no leader; its members are " + current.memberIds() + ", and replicas run on "
                    + members.stream().map(Replica::host).toList());
        }
        return sources;
    }

    /** The members that run, starting with the one that has applied the most. Fails unless their data is clearly the group's. */
    public List<Replica> runningMembers(Hosts hosts) throws GroupFailure {
        requireOneGroup(hosts);
        List<Replica> members = replicas.values().stream()
                .filter(replica -> current.member(replica.host()).isPresent())
                .filter(replica -> !replica.json().path("state").asString("").equals("stopped"))
                .sorted(Comparator.comparing(Replica::isContradicted)
                        .thenComparingLong(replica -> -replica.appliedIndex()))
                .toList();
        if (members.isEmpty()) {
            throw new GroupFailure("none of its members runs a replica"
                    + (current.problem().isEmpty() ? "" : "; host " + current.host() + ": " + current.problem()));
        }
        return members;
    }

    private void requireOneGroup(Hosts hosts) throws GroupFailure {
        for (Replica other : replicas.values()) {
            if (other.leads() && Collections.disjoint(other.memberIds(), current.memberIds())) {
                throw new GroupFailure(
                        "hosts " + current.host() + " and " + other.host() + " lead different groups with this id");
            }
        }
        Optional<String> split = split();
        if (split.isPresent()) {
            throw new GroupFailure(split.get());
        }
        // What is left may be a destroyed group's remains or the only copy of its data. Only the operator knows.
        List<Long> deleted = current.leads() ? List.of() : deletedFrom(hosts);
        long voters = current.voters().size();
        if (!deleted.isEmpty() && 2 * deleted.stream().filter(current::hasVoter).count() >= voters) {
            throw new GroupFailure("its members " + deleted + " have deleted it, but hosts " + replicas.keySet()
                    + " still have a replica; if it was destroyed, run 'group destroy " + group()
                    + " --host ID --yes' for them, and if it has moved, add its new hosts to --cluster");
        }
    }

    /** The members from which a new replica on this host learns the group. */
    List<Member> seedsFor(long host) {
        return current.members().stream()
                .filter(member -> member.id().value() != host)
                .toList();
    }

    /** Why the group cannot count on this member now; empty if it follows the leader and has applied this index. */
    public Optional<String> obstacle(long host, long index) {
        Replica replica = replicas.get(host);
        if (replica == null) {
            return Optional.of("reports no replica");
        }
        if (replica.appliedIndex() >= 0 && replica.leaderId().isPresent() && replica.appliedIndex() < index) {
            return Optional.of("has applied " + replica.appliedIndex() + " of " + index + " entries");
        }
        if (!replica.isWorking()) {
            return Optional.of(replica.problem().isEmpty() ? "is not ready" : "reports: " + replica.problem());
        }
        return replica.term() == current.term() ? Optional.empty() : Optional.of("does not follow the leader yet");
    }

    /** The voters among these running hosts that have lost the group's data. */
    public List<Long> wiped(Set<Long> running) {
        return current.voters().stream()
                .filter(id -> current.groupHasCommitted() && running.contains(id))
                .filter(id -> on(id).map(replica -> replica.lastIndex() == 0 || replica.cannotVote())
                        .orElse(true))
                .toList();
    }

    /** Why no command may add replicas to this group until an operator has recovered it. */
    Optional<String> needsRecovery(Set<Long> running) {
        return split().or(() -> lostQuorum(running));
    }

    /** Explains the loss if too few voters have their data to elect a leader, even once every host runs. */
    public Optional<String> lostQuorum(Set<Long> running) {
        List<Long> wiped = wiped(running);
        if (current.leads()
                || wiped.isEmpty()
                || 2 * wiped.size() < current.voters().size()) {
            return Optional.empty();
        }
        if (wiped.contains(current.host())) {
            return Optional.of(incompleteLogs(wiped, running));
        }
        return Optional.of("group " + group() + " has data on node " + current.host() + ", but " + wiped
                + " of its voters " + current.voters() + " have lost theirs: follow 'Quorum loss' in"
                + " docs/operating/recovery.md, or destroy that replica if the group was ended");
    }

    /** Even the most recent replica cannot vote. It may still be intact, and wait for the other voters to confirm that. */
    private String incompleteLogs(List<Long> waiting, Set<Long> running) {
        List<Long> absent =
                current.voters().stream().filter(id -> !running.contains(id)).toList();
        return "group " + group() + " has no leader, because " + waiting + " of its voters " + current.voters()
                + " may lack entries: "
                + (absent.isEmpty()
                        ? "check that the voters reach each other"
                        : "start " + absent + ", or wait if they are starting")
                + ". Only if no leader follows, see 'Quorum loss' in docs/operating/recovery.md";
    }
}
