package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which leaderships one host gives away, in waves, and learns from the results (ADR 103). For one thread at a time.
 *
 * <p>A group must move if this host is draining, or an available voter has a higher priority. Any other group moves only to a host
 * that leads at least two fewer, or one fewer if that host can pass a leadership on towards such a host. So no move widens the
 * spread, and when no host has a move left, no other choice of leaders is more even.
 */
final class LeaderPlan {

    /** After this many refusals with no success, a host is asked only for groups that have no other voter to go to. */
    private static final int MAX_REFUSALS = 8;

    /**
     * A host's share of the leaderships.
     *
     * @param successors the hosts to which it could give at least one of them
     */
    record Load(int leaders, Set<NodeId> successors) {}

    private final NodeId self;
    private final SortedMap<Integer, Membership> led;
    private final SortedMap<NodeId, Load> others;
    private final Predicate<NodeId> available;
    private final Map<NodeId, Integer> leaders = new TreeMap<>();
    private final Map<Integer, Set<NodeId>> refusedBy = new TreeMap<>();
    private final Map<NodeId, Integer> refusals = new TreeMap<>();

    /**
     * @param led the groups that this host leads
     * @param others the other hosts; one that is missing gets nothing
     * @param available whether a host, including this one, is live and not draining
     */
    LeaderPlan(NodeId self, Map<Integer, Membership> led, Map<NodeId, Load> others, Predicate<NodeId> available) {
        this.self = self;
        this.led = new TreeMap<>(led);
        this.others = new TreeMap<>(others);
        this.available = id -> (id.equals(self) || this.others.containsKey(id)) && available.test(id);
        others.forEach((id, load) -> leaders.put(id, load.leaders));
        leaders.put(self, led.size());
    }

    /** What a host that leads these groups reports to the others. */
    static Load load(NodeId self, Map<Integer, Membership> led, Predicate<NodeId> available) {
        SortedSet<NodeId> successors = new TreeSet<>();
        led.values().forEach(membership -> successors.addAll(eligible(membership, available)));
        successors.remove(self);
        return new Load(led.size(), successors);
    }

    /** The available voters of the highest priority. */
    private static List<NodeId> eligible(Membership membership, Predicate<NodeId> available) {
        List<NodeId> voters = membership.voters().stream().filter(available).toList();
        int priority = voters.stream().mapToInt(membership::priorityOf).max().orElse(0);
        return voters.stream()
                .filter(id -> membership.priorityOf(id) == priority)
                .toList();
    }

    /** The new leaders of at most {@code limit} groups; none if this host has done its part. Report each result before the next call. */
    SortedMap<Integer, NodeId> nextMoves(int limit) {
        Wave wave = new Wave();
        led.forEach((group, membership) -> {
            List<NodeId> eligible = eligible(group, membership);
            if (eligible.contains(self)) {
                eligible.stream().filter(id -> !id.equals(self)).forEach(id -> wave.offer(group, id));
            } else if (wave.moves.size() < limit) {
                eligible.stream().min(wave.byLoad).ifPresent(target -> wave.move(group, target));
            }
        });
        while (wave.moves.size() < limit && !wave.leavesRestToOthers()) {
            Optional<NodeId> target = wave.nextTarget();
            if (target.isEmpty()) {
                break;
            }
            wave.moveAnyTo(target.get());
        }
        return wave.moves;
    }

    private List<NodeId> eligible(int group, Membership membership) {
        Set<NodeId> refused = refusedBy.getOrDefault(group, Set.of());
        Predicate<NodeId> untried = available.and(id -> !refused.contains(id));
        List<NodeId> promising = eligible(membership, untried.and(id -> refusals.getOrDefault(id, 0) < MAX_REFUSALS));
        return promising.isEmpty() ? eligible(membership, untried) : promising;
    }

    void onMoved(int group, NodeId leader) {
        led.remove(group);
        leaders.merge(self, -1, Integer::sum);
        leaders.computeIfPresent(leader, (_, count) -> count + 1);
        refusals.remove(leader);
    }

    /** The target could not take the group, which may still go to another voter. */
    void onRefused(int group, NodeId target) {
        refusedBy.computeIfAbsent(group, _ -> new TreeSet<>()).add(target);
        refusals.merge(target, 1, Integer::sum);
    }

    /** The group cannot be transferred now, whatever the target. */
    void onFailed(int group) {
        led.remove(group);
    }

    /** Moves that run together. Each is planned as if the earlier ones had succeeded, and does no harm if they fail. */
    private final class Wave {
        private final SortedMap<Integer, NodeId> moves = new TreeMap<>();
        private final Map<NodeId, Integer> planned = new TreeMap<>(leaders);
        private final SortedMap<NodeId, NavigableSet<Integer>> movable = new TreeMap<>(); // by target; none is empty
        private final Comparator<NodeId> byLoad = Comparator.comparingInt(this::load);

        /** An unknown host is never the lighter one. */
        private int load(NodeId host) {
            return planned.getOrDefault(host, Integer.MAX_VALUE);
        }

        private Set<NodeId> successors(NodeId host) {
            Load load = others.get(host);
            return load == null ? Set.of() : load.successors;
        }

        void offer(int group, NodeId target) {
            movable.computeIfAbsent(target, _ -> new TreeSet<>()).add(group);
        }

        void moveAnyTo(NodeId target) {
            int group = movable.getOrDefault(target, new TreeSet<>()).first();
            movable.values().forEach(groups -> groups.remove(group));
            movable.values().removeIf(Set::isEmpty);
            move(group, target);
        }

        void move(int group, NodeId target) {
            moves.put(group, target);
            planned.merge(self, -1, Integer::sum);
            planned.merge(target, 1, Integer::sum);
        }

        /** A host that went below the average while a busier one has a move would only get leaderships back. */
        boolean leavesRestToOthers() {
            long total = planned.values().stream().mapToLong(Integer::longValue).sum();
            return (load(self) - 1L) * planned.size() < total
                    && others.keySet().stream()
                            .filter(host -> load(host) > load(self))
                            .anyMatch(host -> successors(host).stream().anyMatch(to -> load(to) <= load(host) - 2));
        }

        /** A refusal shows that the reported paths are unreliable. Relaying could then pass a group back and forth forever. */
        Optional<NodeId> nextTarget() {
            Optional<NodeId> lightest = movable.keySet().stream().min(byLoad).filter(id -> load(id) <= load(self) - 2);
            boolean mayRelay = moves.isEmpty() && refusedBy.isEmpty() && !hasFailures();
            return lightest.isEmpty() && mayRelay ? relay() : lightest;
        }

        private boolean hasFailures() {
            return led.size() < leaders.getOrDefault(self, 0);
        }

        /** The first host on a shortest path, over hosts that lead one fewer than this, to a host that leads still fewer. */
        private Optional<NodeId> relay() {
            int level = load(self) - 1;
            Map<NodeId, NodeId> firstHop = new TreeMap<>();
            movable.keySet().stream().filter(id -> load(id) == level).forEach(id -> firstHop.put(id, id));
            Deque<NodeId> queue = new ArrayDeque<>(firstHop.keySet());
            while (!queue.isEmpty()) {
                NodeId host = queue.remove();
                NodeId first = firstHop.getOrDefault(host, host);
                for (NodeId next : successors(host)) {
                    if (load(next) < level) {
                        return Optional.of(first);
                    }
                    if (load(next) == level && firstHop.putIfAbsent(next, first) == null) {
                        queue.add(next);
                    }
                }
            }
            return Optional.empty();
        }
    }
}
