package io.balsa.raft.internal.feature.divergence;

import static io.balsa.raft.internal.runtime.state.HashSpanTest.span;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("FirstDifferenceTest: The divergence check locates the first differing index")
class FirstDifferenceTest extends DivergenceFixture {

    // span(first, last, divergesFrom) is a server's window of hashes, which are wrong from divergesFrom on.

    @Test
    @DisplayName("exactly, when both windows include the last agreed checkpoint")
    void findsTheExactIndex() {
        agreeAt(8);
        divergeAt(16);

        assertThat(sendSpan(3, span(1, 16, 11))).isEmpty();
        assertThat(sendSpan(1, span(3, 18, NEVER)))
                .containsExactly(difference(/* server= */ 3, /* from= */ 11, /* to= */ 11));
    }

    @Test
    @DisplayName("whichever window comes first")
    void takesWindowsInAnyOrder() {
        agreeAt(8);
        divergeAt(16);

        assertThat(sendSpan(2, span(3, 18, NEVER))).isEmpty();
        assertThat(sendSpan(3, span(1, 16, 9)))
                .containsExactly(difference(/* server= */ 3, /* from= */ 9, /* to= */ 9));
    }

    @Test
    @DisplayName("once")
    void reportsItOnce() {
        divergeAt(8);
        sendSpan(1, span(1, 8, NEVER));

        assertThat(sendSpan(3, span(1, 8, 8))).containsExactly(difference(/* server= */ 3, /* from= */ 8, /* to= */ 8));
        assertThat(sendSpan(3, span(1, 8, 8))).isEmpty();
        assertThat(sendSpan(1, span(1, 8, NEVER))).isEmpty();
    }

    @Test
    @DisplayName("as a range, when a window no longer includes the last agreed checkpoint")
    void findsARange() {
        agreeAt(8);
        divergeAt(24);
        sendSpan(1, span(17, 32, NEVER));

        assertThat(sendSpan(3, span(17, 32, 12)))
                .containsExactly(difference(/* server= */ 3, /* from= */ 9, /* to= */ 17));
    }

    @Test
    @DisplayName("as the whole interval, when the windows have nothing in common")
    void fallsBackToTheWholeInterval() {
        agreeAt(8);
        divergeAt(16);
        sendSpan(1, span(40, 55, NEVER));

        assertThat(sendSpan(3, span(1, 16, 12)))
                .containsExactly(difference(/* server= */ 3, /* from= */ 9, /* to= */ 16));
    }

    @Test
    @DisplayName("for each diverged server")
    void findsItForEachServer() {
        check = new DivergenceCheck(voters(1, 2, 3, 4, 5), INTERVAL);
        report(1, 8, RIGHT);
        report(2, 8, RIGHT);
        report(4, 8, 4);
        report(5, 8, 5);
        report(3, 8, RIGHT);
        sendSpan(4, span(1, 8, 3));
        sendSpan(5, span(1, 8, 6));

        assertThat(sendSpan(1, span(1, 8, NEVER)))
                .containsExactly(
                        difference(/* server= */ 4, /* from= */ 3, /* to= */ 3),
                        difference(/* server= */ 5, /* from= */ 6, /* to= */ 6));
    }

    @Test
    @DisplayName("only by comparing with a server that agreed with the quorum")
    void comparesWithTheMajority() {
        check = new DivergenceCheck(voters(1, 2, 3, 4, 5), INTERVAL);
        report(1, 8, RIGHT);
        report(2, 8, RIGHT);
        report(4, 8, WRONG);
        report(3, 8, RIGHT);
        sendSpan(4, span(1, 8, 3));

        assertThat(sendSpan(5, span(1, 8, 2))).isEmpty();
        assertThat(sendSpan(1, span(1, 8, NEVER)))
                .containsExactly(difference(/* server= */ 4, /* from= */ 3, /* to= */ 3));
    }

    @Test
    @DisplayName("before an earlier checkpoint, if a late report differs there")
    void usesALateReportOfAnEarlierCheckpoint() {
        report(1, 8, RIGHT);
        report(2, 8, RIGHT);
        divergeAt(16);
        assertThat(report(3, 8, WRONG)).isEmpty();
        sendSpan(1, span(1, 16, NEVER));

        assertThat(sendSpan(3, span(1, 16, 5)))
                .containsExactly(difference(/* server= */ 3, /* from= */ 5, /* to= */ 5));
    }

    @Test
    @DisplayName("never from a window received before the divergence was found")
    void ignoresAWindowFromBeforeTheDivergence() {
        agreeAt(8);
        sendSpan(1, span(1, 8, NEVER));
        divergeAt(16);

        assertThat(sendSpan(3, span(1, 16, 11))).isEmpty();
    }
}
