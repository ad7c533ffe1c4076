package io.balsa.raft.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("PlacementTest: A placement")
class PlacementTest {

    private final SortedMap<Integer, Placement.Members> groups = new TreeMap<>();

    private static Set<Long> hosts(long first, long last) {
        return new TreeSet<>(LongStream.rangeClosed(first, last).boxed().toList());
    }

    @Test
    void copiesOnlyWhatTheNewHostsNeed() {
        for (int group = 0; group < 100; group++) {
            groups.put(group, new Placement.Members(hosts(1, 3), Set.of()));
        }

        Placement placement = new Placement(groups, hosts(1, 5), Set.of(), 1);

        assertThat(placement.loads().values()).containsOnly(60);
        assertThat(placement.moves()).hasSize(120);
    }

    @Test
    void leavesLearnersAloneInAnEvenCluster() {
        groups.put(0, new Placement.Members(hosts(1, 3), Set.of(4L, 9L)));
        groups.put(1, new Placement.Members(hosts(2, 4), Set.of(1L, 9L)));

        assertThat(new Placement(groups, hosts(1, 4), Set.of(), 1).moves()).isEmpty();
    }

    @Test
    @Tag("long")
    void endsEvenWithoutLosingAVoterHoweverOftenItIsInterrupted() {
        int strays = 0;
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            int last = 5 + random.nextInt(4);
            Set<Long> emptied = hosts(1, random.nextInt(3));
            Set<Long> targets = hosts(emptied.size() + 1, last);
            int minVoters = 1 + random.nextInt(3);
            List<Integer> wanted = fillAtRandom(random, last - random.nextInt(3), minVoters);

            for (int attempt = 0; attempt < 4; attempt++) {
                List<Placement.Move> moves = new Placement(groups, targets, emptied, minVoters).moves();
                run(moves, attempt == 3 ? moves.size() : random.nextInt(moves.size() + 1), random.nextInt(5));
            }

            Placement end = new Placement(groups, targets, emptied, minVoters);
            assertThat(end.moves()).as("seed %d", seed).isEmpty();
            assertThat(Collections.max(end.loads().values())
                            - Collections.min(end.loads().values()))
                    .isLessThanOrEqualTo(1);
            assertThat(groups.values())
                    .as("seed %d", seed)
                    .allMatch(group -> targets.containsAll(group.voters()))
                    .map(group -> group.voters().size())
                    .isEqualTo(wanted);
            assertThat(end.withUnusedLearners())
                    .as("every learner that remains is reported")
                    .isEqualTo(groups.keySet().stream()
                            .filter(id -> !groups.get(id).learners().isEmpty())
                            .toList());
            strays += end.withUnusedLearners().size();
        }
        assertThat(strays).as("learners left by 6,000 interruptions").isLessThan(60);
    }

    /** Returns the number of voters that each group must end with. */
    private List<Integer> fillAtRandom(Random random, int lastHost, int minVoters) {
        groups.clear();
        List<Integer> wanted = new ArrayList<>();
        List<Long> hosts = new ArrayList<>(hosts(1, lastHost));
        for (int group = random.nextInt(30); group >= 0; group--) {
            Collections.shuffle(hosts, random);
            Set<Long> voters = new TreeSet<>(hosts.subList(0, 1 + random.nextInt(3)));
            groups.put(groups.size(), new Placement.Members(voters, new TreeSet<>()));
            wanted.add(Math.max(minVoters, voters.size()));
        }
        return wanted;
    }

    /** Completes some moves, and leaves the learners of the next few groups behind. */
    private void run(List<Placement.Move> moves, int completed, int begun) {
        Set<Integer> interrupted = new TreeSet<>();
        for (int i = 0; i < moves.size(); i++) {
            Placement.Move move = moves.get(i);
            Placement.Members members = groups.get(move.group());
            if (i < completed) {
                move.from()
                        .ifPresent(host -> assertThat(move.to().isPresent() ? members.voters() : members.learners())
                                .contains(host));
                move.from()
                        .ifPresent(
                                host -> (move.to().isPresent() ? members.voters() : members.learners()).remove(host));
                move.to()
                        .ifPresent(
                                host -> assertThat(members.voters().add(host)).isTrue());
                move.to().ifPresent(members.learners()::remove);
            } else if (interrupted.size() < begun && interrupted.add(move.group())) {
                move.to().ifPresent(members.learners()::add);
            }
        }
    }
}
