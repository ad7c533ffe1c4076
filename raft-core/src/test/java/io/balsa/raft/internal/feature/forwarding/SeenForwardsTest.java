package io.balsa.raft.internal.feature.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.feature.forwarding.SeenForwards.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("SeenForwardsTest: The duplicate filter for forwarded proposals")
class SeenForwardsTest {

    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);
    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(2, "two"), Member.of(3, "three")));
    private static final int RESTARTS = SeenForwards.MAX_FORMER_INCARNATIONS + 100;

    private final SeenForwards seen = new SeenForwards();

    private Verdict add(NodeId sender, long incarnation, long number) {
        return seen.add(sender, new ForwardId(incarnation, number), MEMBERS);
    }

    @Test
    @DisplayName("recognizes each duplicate, in any order")
    void knowsEachAgain() {
        for (long number : new long[] {3, 1, 2, 64, 63, 65}) {
            assertThat(add(TWO, 7, number)).isEqualTo(Verdict.NEW);
            assertThat(add(TWO, 7, number)).isEqualTo(Verdict.SEEN);
        }
        for (long number : new long[] {65, 3, 1, 64, 2, 63}) {
            assertThat(add(TWO, 7, number)).isEqualTo(Verdict.SEEN);
        }
        assertThat(add(TWO, 7, 4)).isEqualTo(Verdict.NEW);
    }

    @Test
    @DisplayName("distinguishes senders and their incarnations")
    void tellsApart() {
        assertThat(add(TWO, 7, 1)).isEqualTo(Verdict.NEW);
        assertThat(add(THREE, 7, 1)).isEqualTo(Verdict.NEW);
        assertThat(add(TWO, -7, 1)).isEqualTo(Verdict.NEW);
        assertThat(add(TWO, 7, 1)).isEqualTo(Verdict.SEEN);
        assertThat(add(THREE, 7, 1)).isEqualTo(Verdict.SEEN);
        assertThat(add(TWO, -7, 1)).isEqualTo(Verdict.SEEN);
    }

    @Test
    @DisplayName("treats a number older than its window as seen")
    void takesTheLatestAsSeen() {
        assertThat(add(TWO, 7, 1 + SeenForwards.WINDOW)).isEqualTo(Verdict.NEW);

        assertThat(add(TWO, 7, 1)).isEqualTo(Verdict.SEEN);
        assertThat(add(TWO, 7, 2)).isEqualTo(Verdict.NEW);
    }

    @Test
    @DisplayName("keeps working after a jump beyond the whole window")
    void leaps() {
        for (long number = 1; number <= SeenForwards.WINDOW; number++) {
            assertThat(add(TWO, 7, number)).isEqualTo(Verdict.NEW);
        }
        long far = Long.MAX_VALUE - 5;

        assertThat(add(TWO, 7, far)).isEqualTo(Verdict.NEW);
        assertThat(add(TWO, 7, far - 1)).isEqualTo(Verdict.NEW);
        assertThat(add(TWO, 7, far - SeenForwards.WINDOW + 1)).isEqualTo(Verdict.NEW);
        assertThat(add(TWO, 7, far - SeenForwards.WINDOW)).isEqualTo(Verdict.SEEN);
        assertThat(add(TWO, 7, far)).isEqualTo(Verdict.SEEN);
    }

    @Test
    @DisplayName("accepts any number of incarnations whose numbers rise, and none of their duplicates")
    void forgetsFormerIncarnations() {
        for (long incarnation = 1; incarnation <= RESTARTS; incarnation++) {
            assertThat(add(TWO, incarnation, 10 * incarnation)).isEqualTo(Verdict.NEW);
        }

        for (long incarnation = 1; incarnation <= RESTARTS; incarnation++) {
            boolean isKept = incarnation >= RESTARTS - SeenForwards.MAX_FORMER_INCARNATIONS;
            assertThat(add(TWO, incarnation, 10 * incarnation)).isEqualTo(isKept ? Verdict.SEEN : Verdict.FORGOTTEN);
        }
    }

    @Test
    @DisplayName("rejects the duplicates of a forgotten incarnation that has resumed with higher numbers")
    void aForgottenIncarnationResumes() {
        for (long incarnation = 1; incarnation <= RESTARTS; incarnation++) {
            assertThat(add(TWO, incarnation, incarnation)).isEqualTo(Verdict.NEW);
        }

        assertThat(add(TWO, 1, 500)).isEqualTo(Verdict.NEW);

        assertThat(add(TWO, 1, 1)).isEqualTo(Verdict.FORGOTTEN);
    }

    @Test
    @DisplayName("forgets removed nodes, but never the latest incarnation of a member, however low its numbers are")
    @Tag("long")
    void keepsQuietMembers() {
        assertThat(add(THREE, 7, 1)).isEqualTo(Verdict.NEW);

        for (long removed = 10; removed < 10 + RESTARTS; removed++) {
            assertThat(add(NodeId.of(removed), 7, removed)).isEqualTo(Verdict.NEW);
        }

        assertThat(add(NodeId.of(10), 7, 10)).isEqualTo(Verdict.FORGOTTEN);
        assertThat(add(THREE, 7, 1)).isEqualTo(Verdict.SEEN);
        assertThat(add(THREE, 7, 2)).isEqualTo(Verdict.NEW);
    }

    @Test
    @DisplayName("never accepts a proposal twice, and accepts all that arrive roughly in order")
    void neverTwice() {
        SplittableRandom random = new SplittableRandom(6);
        TreeSet<Long> taken = new TreeSet<>();
        List<Long> sent = new ArrayList<>();
        for (long number = 1; number <= 20_000; number++) {
            sent.add(number);
            long early = sent.get(Math.max(0, sent.size() - 1 - random.nextInt(300)));
            long anyOld = sent.get(random.nextInt(sent.size()));
            for (long comes : new long[] {early, anyOld, number}) {
                if (add(TWO, 7, comes) == Verdict.NEW) {
                    assertThat(taken.add(comes)).as("%d is new", comes).isTrue();
                }
            }
        }
        assertThat(taken).hasSize(20_000);
    }
}
