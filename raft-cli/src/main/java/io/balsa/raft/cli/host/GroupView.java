package io.balsa.raft.cli.host;

import io.balsa.raft.cluster.Member;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored replicas of one group on the hosts that reported.
 *
 * @param current the replica whose membership counts
 * @param replicas by host
 */
public record GroupView(Replica current, SortedMap<Long, Replica> replicas) {

    /** Sorts stored replicas into their groups. */
    public static SortedMap<Integer, GroupView> of(Collection<Replica> replicas) {
        SortedMap<Integer, SortedMap<Long, Replica>> byGroup = new TreeMap<>();
        for (Replica replica : replicas) {
            byGroup.computeIfAbsent(replica.group(), group -> new TreeMap<>()).putIfAbsent(replica.host(), replica);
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
        return Optional.of("group " + group() + " exists twice, with different data: on servers " + own + " and on "
                + others.stream().map(Replica::host).toList()
                + ". Stop its clients, and back up both sides before you stop the one that does not belong");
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
                .filter(id -> current.hasLived() && running.contains(id))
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
        return Optional.of("group " + group() + " has data on server " + current.host() + ", but " + wiped
                + " of its voters " + current.voters() + " have lost theirs: follow 'Quorum loss' in the operations"
                + " guide, or destroy that replica if the group was ended");
    }
}
