package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("FirstLevelTest: The library level of a new cluster")
final class FirstLevelTest {

    private static final SupportedLevels NEXT_RELEASE = new SupportedLevels(Levels.LATEST_LIBRARY + 1, 1, 1);

    @AutoClose
    private SteppedCluster cluster;

    private static List<Member> members(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(id -> Member.of(id, "local:" + id))
                .toList();
    }

    /** The last member is a learner. */
    private void create(int voters, SupportedLevels levels) {
        cluster = new SteppedCluster(
                Membership.of(members(1, voters), members(voters + 1, voters + 1)),
                SteppedNode.config().build(),
                levels,
                parts -> parts);
    }

    private void assertStartsAt(int library) {
        long leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(cluster.node(leader).levels()).contains(new Levels(library, 1));
        assertThat(cluster.propose(leader, "first")).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void isTheLatestIfAllMembersSupportIt(int voters) {
        cluster = new SteppedCluster(voters, SteppedNode.config().build());

        assertStartsAt(Levels.LATEST_LIBRARY);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void isThatOfTheOldestVoterOrLearner(long older) {
        create(3, NEXT_RELEASE);
        cluster.stop(older);
        cluster.levels = SupportedLevels.DEFAULT;
        cluster.start(older);

        assertStartsAt(Levels.LATEST_LIBRARY);
    }

    @Test
    void isThatOfASoleVotersOlderLearner() {
        create(1, NEXT_RELEASE);
        cluster.stop(1);
        cluster.stop(2);
        cluster.wipe(1);
        cluster.wipe(2);
        cluster.start(1);
        cluster.levels = SupportedLevels.DEFAULT;
        cluster.start(2);

        assertStartsAt(Levels.LATEST_LIBRARY);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void doesNotDependOnALearnerThatIsDown(int voters) {
        create(voters, SupportedLevels.DEFAULT);
        cluster.stop(voters + 1);

        assertStartsAt(Levels.LATEST_LIBRARY);
    }
}
