package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs every host's plan on a model of a cluster. */
class LeaderPlanTest {

    private static final int SEEDS = 400;
    private static final int MAX_ROUNDS = 30;

    private final List<NodeId> hosts = new ArrayList<>();
    private final List<Membership> groups = new ArrayList<>();
    private final List<NodeId> leaders = new ArrayList<>();
    private final Set<NodeId> draining = new TreeSet<>();
    private final Set<NodeId> refusing = new TreeSet<>();
    private boolean forcedMoves;
    private int refusals;

    @Test
    @Tag("long")
    void randomPlacementsEndAsEvenAsTheyCanBe() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            place(random, seed % 2 == 0 ? 1 : 3);

            settle(random);

            assertThat(sumOfSquares()).as("seed %d", seed).isEqualTo(bestSumOfSquares());
            for (int group = 0; group < groups.size(); group++) {
                assertThat(preferred(group)).as("seed %d", seed).contains(leaders.get(group));
            }
        }
    }

    @Tag("long")
    @Test
    void balancingEndsAlthoughHostsRefuse() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            place(random, 1);
            NodeId lagging = hosts.get(0);
            refusing.add(lagging);
            int before = count(lagging);

            settle(random);

            assertThat(count(lagging)).as("seed %d", seed).isLessThanOrEqualTo(before);
        }
    }

    @Test
    void aBalancedRingIsLeftAlone() {
        useHosts(7);
        for (int group = 0; group < 14; group++) {
            add(group % 7 + 1, (group + 1) % 7 + 1, (group + 2) % 7 + 1);
        }

        assertThat(hosts).allMatch(host -> balance(host) == 0);
    }

    @Test
    void aSurplusIsRelayedToAHostThatSharesNoGroupWithItsOwner() {
        useHosts(3);
        add(1, 2);
        add(1, 2);
        add(2, 3);

        settle(new Random(0));

        assertThat(hosts).allMatch(host -> count(host) == 1);
    }

    @Test
    void onePassOverFullyReplicatedGroupsMakesNoNeedlessMove() {
        useHosts(3);
        for (int group = 0; group < 150; group++) {
            add(group < 60 ? 1 : 2, group < 60 ? 2 : 1, 3);
        }

        int moves = hosts.stream().mapToInt(this::balance).sum();

        assertThat(moves).isEqualTo(50);
        assertThat(hosts).allMatch(host -> count(host) == 50);
    }

    @Test
    void aDrainFallsBackToALowerPriorityAndSoonStopsAskingAHostThatRefuses() {
        useHosts(3);
        for (int group = 0; group < 500; group++) {
            groups.add(
                    Membership.ofVoters(List.of(Hosts.member(1), Hosts.member(2).withPriority(1), Hosts.member(3))));
            leaders.add(NodeId.of(1));
        }
        forcedMoves = true;
        draining.add(NodeId.of(1));
        refusing.add(NodeId.of(2));

        balance(NodeId.of(1));

        assertThat(leaders).containsOnly(NodeId.of(3));
        assertThat(refusals).isEqualTo(BulkOperation.MAX_RUNNING);
    }

    private void useHosts(int count) {
        List.of(hosts, groups, leaders, refusing).forEach(Collection::clear);
        LongStream.rangeClosed(1, count).mapToObj(NodeId::of).forEach(hosts::add);
    }

    /** The first voter leads. */
    private void add(long... voters) {
        groups.add(Membership.ofVoters(
                LongStream.of(voters).mapToObj(Hosts::member).toList()));
        leaders.add(NodeId.of(voters[0]));
    }

    /** Voters are drawn from a window of neighbouring hosts, so that some placements need long paths. */
    private void place(Random random, int priorities) {
        useHosts(2 + random.nextInt(11));
        forcedMoves = priorities > 1;
        int window = 2 + random.nextInt(hosts.size() - 1);
        for (int left = 1 + random.nextInt(100); left > 0; left--) {
            List<NodeId> near = new ArrayList<>(hosts);
            Collections.rotate(near, random.nextInt(hosts.size()));
            Collections.shuffle(near.subList(0, window), random);
            List<Member> voters = near.subList(0, Math.min(window, 1 + random.nextInt(5))).stream()
                    .map(id -> Hosts.member(id.value()).withPriority(random.nextInt(priorities)))
                    .toList();
            groups.add(Membership.ofVoters(voters));
            leaders.add(
                    random.nextBoolean()
                            ? voters.get(0).id()
                            : groups.get(groups.size() - 1).voters().first());
        }
    }

    private void settle(Random random) {
        List<NodeId> order = new ArrayList<>(hosts);
        int rounds = 0;
        do {
            assertThat(++rounds).isLessThan(MAX_ROUNDS);
            Collections.shuffle(order, random);
        } while (order.stream().mapToInt(this::balance).sum() > 0);
    }

    /** One host's turn; returns how many groups it moved. */
    private int balance(NodeId self) {
        Map<NodeId, LeaderPlan.Load> others = new TreeMap<>();
        hosts.forEach(host -> others.put(host, LeaderPlan.load(host, led(host), id -> !draining.contains(id))));
        others.remove(self);
        LeaderPlan plan = new LeaderPlan(self, led(self), others, id -> !draining.contains(id));
        int before = count(self);
        for (var wave = plan.nextMoves(BulkOperation.MAX_RUNNING);
                !wave.isEmpty();
                wave = plan.nextMoves(BulkOperation.MAX_RUNNING)) {
            wave.forEach((group, target) -> {
                if (refusing.contains(target)) {
                    refusals++;
                    plan.onRefused(group, target);
                } else {
                    move(group, target);
                    plan.onMoved(group, target);
                }
            });
        }
        return before - count(self);
    }

    private void move(int group, NodeId target) {
        IntSummaryStatistics before = spread();
        assertThat(groups.get(group).voters()).contains(target);
        leaders.set(group, target);
        if (!forcedMoves) {
            assertThat(before.getMax() - before.getMin()).isGreaterThan(1);
            assertThat(spread().getMax()).isLessThanOrEqualTo(before.getMax());
            assertThat(spread().getMin()).isGreaterThanOrEqualTo(before.getMin());
        }
    }

    private Map<Integer, Membership> led(NodeId host) {
        Map<Integer, Membership> led = new TreeMap<>();
        for (int group = 0; group < groups.size(); group++) {
            if (leaders.get(group).equals(host)) {
                led.put(group, groups.get(group));
            }
        }
        return led;
    }

    private int count(NodeId host) {
        return Collections.frequency(leaders, host);
    }

    private IntSummaryStatistics spread() {
        return hosts.stream().mapToInt(this::count).summaryStatistics();
    }

    private int sumOfSquares() {
        return hosts.stream().mapToInt(host -> count(host) * count(host)).sum();
    }

    private List<NodeId> preferred(int group) {
        Membership members = groups.get(group);
        int top = members.voters().stream().mapToInt(members::priorityOf).max().orElseThrow();
        return members.voters().stream()
                .filter(id -> members.priorityOf(id) == top)
                .toList();
    }

    /** An independent optimum: a bipartite matching in which each host's capacity grows by one at a time. */
    private int bestSumOfSquares() {
        Map<Integer, NodeId> matched = new TreeMap<>();
        int sum = 0;
        for (int capacity = 1; matched.size() < groups.size(); capacity++) {
            for (NodeId host : hosts) {
                sum += augment(host, matched, new TreeSet<>()) ? 2 * capacity - 1 : 0;
            }
        }
        return sum;
    }

    private boolean augment(NodeId host, Map<Integer, NodeId> matched, Set<NodeId> visited) {
        if (!visited.add(host)) {
            return false;
        }
        for (int group = 0; group < groups.size(); group++) {
            if (groups.get(group).isVoter(host)
                    && preferred(group).contains(host)
                    && (!matched.containsKey(group) || augment(matched.get(group), matched, visited))) {
                matched.put(group, host);
                return true;
            }
        }
        return false;
    }
}
