package io.balsa.raft.cli.host;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans the moves after which each of the given hosts has as many voters as any other, give or take one. The plan depends only on
 * the memberships, so an interrupted one is resumed by planning again (ADR 106).
 */
final class Placement {

    /** The hosts of one group's members. */
    record Members(Set<Long> voters, Set<Long> learners) {}

    /** Replaces a voter. Without {@code from} it adds one, and without {@code to} it removes a learner. */
    record Move(int group, OptionalLong from, OptionalLong to) {

        String describe() {
            if (to.isEmpty()) {
                return "group " + group + ": remove the learner on host " + from.getAsLong();
            }
            return "group " + group + ": "
                    + (from.isEmpty() ? "add a voter on" : "move from host " + from.getAsLong() + " to") + " host "
                    + to.getAsLong();
        }
    }

    private final Map<Integer, Members> groups;
    private final Set<Long> emptied;
    private final Map<Integer, SortedSet<Long>> planned = new TreeMap<>();
    private final Map<Long, SortedSet<Integer>> byHost = new TreeMap<>();
    private final Comparator<Long> byLoad = Comparator.comparingInt(this::load);

    /**
     * Makes the plan.
     *
     * @param hosts those that receive voters; every voter is on one of these or on an emptied host
     * @param minVoters groups with fewer voters grow to this many; none shrinks
     * @throws IllegalArgumentException if a group needs more hosts
     */
    Placement(Map<Integer, Members> groups, Set<Long> hosts, Set<Long> emptied, int minVoters) {
        this.groups = new TreeMap<>(groups);
        this.emptied = emptied;
        hosts.forEach(host -> byHost.put(host, new TreeSet<>()));
        groups.forEach((group, members) -> {
            planned.put(group, new TreeSet<>());
            members.voters.stream().filter(hosts::contains).forEach(host -> place(group, host));
        });
        groups.forEach((group, members) -> fill(group, members, Math.max(minVoters, members.voters.size())));
        groups.forEach(this::finishInterrupted);
        level();
    }

    private int load(long host) {
        return groupsOn(host).size();
    }

    private SortedSet<Integer> groupsOn(long host) {
        return byHost.getOrDefault(host, Collections.emptySortedSet());
    }

    private SortedSet<Long> votersOf(int group) {
        return planned.getOrDefault(group, Collections.emptySortedSet());
    }

    private void place(int group, long host) {
        votersOf(group).add(host);
        groupsOn(host).add(group);
    }

    private void move(int group, long from, long to) {
        votersOf(group).remove(from);
        groupsOn(from).remove(group);
        place(group, to);
    }

    private void fill(int group, Members members, int voters) {
        if (voters > byHost.size()) {
            throw new IllegalArgumentException("group " + group + " needs " + voters + " hosts, but only "
                    + byHost.keySet() + " would remain; add a host with --add");
        }
        while (votersOf(group).size() < voters) {
            place(
                    group,
                    byHost.keySet().stream()
                            .filter(host -> !votersOf(group).contains(host))
                            .min(Comparator.<Long, Boolean>comparing(host -> !members.learners.contains(host))
                                    .thenComparing(byLoad))
                            .orElseThrow());
        }
    }

    /** A learner on a host that lacks voters already has the data, and is usually what an interrupted move left. */
    private void finishInterrupted(int group, Members members) {
        for (long learner : members.learners) {
            long busiest = Collections.max(votersOf(group), byLoad);
            if (byHost.containsKey(learner)
                    && !votersOf(group).contains(learner)
                    && load(busiest) > load(learner) + 1) {
                move(group, busiest, learner);
            }
        }
    }

    /** The busier host always has a group that the other lacks. */
    private void level() {
        while (!byHost.isEmpty()) {
            long from = Collections.max(byHost.keySet(), byLoad);
            long to = Collections.min(byHost.keySet(), byLoad);
            if (load(from) <= load(to) + 1) {
                return;
            }
            int cheapest = groupsOn(from).stream()
                    .filter(group -> !votersOf(group).contains(to))
                    .min(Comparator.comparingInt(group -> cost(group, from, to)))
                    .orElseThrow();
            move(cheapest, from, to);
        }
    }

    /** Prefers to redirect a planned copy to making another, and spreads the copies over the groups. */
    private int cost(int group, long from, long to) {
        Members members = groups.getOrDefault(group, new Members(Set.of(), Set.of()));
        int copies = (hasData(members, to) ? 0 : 1) - (hasData(members, from) ? 0 : 1);
        boolean abandonsLearner = members.learners.contains(from);
        return 2 * copies + (abandonsLearner ? 4 : 0) + (members.voters.equals(votersOf(group)) ? 0 : 1);
    }

    private static boolean hasData(Members members, long host) {
        return members.voters.contains(host) || members.learners.contains(host);
    }

    /** In the order of the groups. A group's additions come first, so that it is never left with fewer voters than it could have. */
    List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        groups.forEach((group, members) -> {
            List<Long> arriving = without(votersOf(group), members.voters);
            arriving.sort(Comparator.comparing(host -> !members.learners.contains(host)));
            List<Long> leaving = without(members.voters, votersOf(group));
            Iterator<Long> sources = leaving.iterator();
            for (int i = 0; i < arriving.size(); i++) {
                boolean adds = i < arriving.size() - leaving.size();
                OptionalLong from = adds ? OptionalLong.empty() : OptionalLong.of(sources.next());
                moves.add(new Move(group, from, OptionalLong.of(arriving.get(i))));
            }
            members.learners.stream()
                    .filter(emptied::contains)
                    .forEach(host -> moves.add(new Move(group, OptionalLong.of(host), OptionalLong.empty())));
        });
        return moves;
    }

    /** The groups that keep a learner on a host with voters. After an interruption, the new plan may not need it. */
    List<Integer> withUnusedLearners() {
        return groups.entrySet().stream()
                .filter(group -> without(group.getValue().learners, votersOf(group.getKey())).stream()
                        .anyMatch(byHost::containsKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<Long> without(Collection<Long> hosts, Collection<Long> others) {
        List<Long> rest = new ArrayList<>(new TreeSet<>(hosts));
        rest.removeAll(others);
        return rest;
    }

    /** How many voters each host has after the moves. */
    Map<Long, Integer> loads() {
        Map<Long, Integer> loads = new TreeMap<>();
        byHost.keySet().forEach(host -> loads.put(host, load(host)));
        return loads;
    }
}
