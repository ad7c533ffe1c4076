package io.balsa.raft.runtime.host;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which leaderships a host gives away. Groups with the same eligible voters are divided evenly among them. Each of those
 * hosts computes the same quotas and moves only its own surplus, so they need no coordination.
 */
final class LeaderPlan {

    private LeaderPlan() {}

    /** The new leader of each group to move. */
    static SortedMap<Integer, NodeId> moves(
            NodeId self, SortedMap<Integer, RaftStatus> groups, Predicate<NodeId> available) {
        Map<List<NodeId>, SortedMap<Integer, NodeId>> leadersByVoters = new LinkedHashMap<>();
        groups.forEach((id, status) -> {
            List<NodeId> eligible = eligible(status.membership(), available);
            if (!eligible.isEmpty() && status.leader().isPresent()) {
                leadersByVoters
                        .computeIfAbsent(eligible, voters -> new TreeMap<>())
                        .put(id, status.leader().get().id());
            }
        });
        SortedMap<Integer, NodeId> moves = new TreeMap<>();
        leadersByVoters.forEach((voters, leaders) -> divide(self, voters, leaders, moves));
        return moves;
    }

    /** The available voters of the highest priority. */
    private static List<NodeId> eligible(Membership membership, Predicate<NodeId> available) {
        List<NodeId> voters = membership.voters().stream().filter(available).toList();
        int priority = voters.stream().mapToInt(membership::priorityOf).max().orElse(0);
        return voters.stream()
                .filter(id -> membership.priorityOf(id) == priority)
                .toList();
    }

    private static void divide(
            NodeId self, List<NodeId> voters, SortedMap<Integer, NodeId> leaders, Map<Integer, NodeId> moves) {
        int[] room = new int[voters.size()];
        int offset = (leaders.firstKey() * 0x9E3779B9) >>> 16; // spreads the remainders of different voter sets
        for (int i = 0; i < leaders.size(); i++) {
            room[(offset + i) % room.length]++;
        }
        List<Integer> surplus = new ArrayList<>();
        leaders.forEach((group, leader) -> {
            int index = voters.indexOf(leader);
            if (index >= 0 && room[index] > 0) {
                room[index]--;
            } else {
                surplus.add(group);
            }
        });
        int target = 0;
        for (int group : surplus) {
            while (room[target] == 0) {
                target++;
            }
            room[target]--;
            if (self.equals(leaders.get(group))) {
                moves.put(group, voters.get(target));
            }
        }
    }
}
