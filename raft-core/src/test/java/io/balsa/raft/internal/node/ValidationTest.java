package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ValidationTest {

    private static final CommandValidator ONLY_GOOD = command -> {
        if (!command.equals(ByteBuffer.wrap(bytes("good")))) {
            throw new IllegalArgumentException("not good");
        }
    };

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(3, RaftConfig.builder().forwardProposals(true).build());

    private final long leader = cluster.awaitLeader();
    private final long follower = cluster.follower();

    @Test
    void theLeaderRefusesOnEveryPathAndAppendsNothing() {
        cluster.validators.put(leader, ONLY_GOOD);
        List<RaftSession> sessions = List.of(session(leader), session(follower));
        long lastIndex = cluster.node(leader).status().lastIndex();

        for (RaftNode node : List.of(cluster.node(leader), cluster.node(follower))) {
            cluster.assertRefused(node.propose(bytes("bad")), Reason.INVALID);
            cluster.assertRefused(node.proposeInTerm(node.status().term(), bytes("bad")), Reason.INVALID);
        }
        sessions.forEach(session -> cluster.assertRefused(session.propose(bytes("bad")), Reason.INVALID));

        assertThat(cluster.node(leader).status().lastIndex()).isEqualTo(lastIndex);
        assertThat(cluster.node(follower).metrics().commands().refused()).containsEntry("INVALID", 3L);
        cluster.assertNothingWaits();
    }

    @Test
    void aSessionOutlastsMoreRefusalsThanItsWindow() {
        cluster.validators.put(leader, ONLY_GOOD);
        RaftSession session = session(leader);
        for (int i = 0; i <= RaftSession.MAX_UNACKNOWLEDGED; i++) {
            assertThat(session.propose(bytes("bad"))).isCompletedExceptionally();
        }

        var good = session.propose(bytes("good"));
        cluster.settle();

        assertThat(good).isCompleted();
        assertThat(cluster.applied(leader)).containsExactly("good");
    }

    @Test
    void aRefusedRetryOfAnAppliedCommandStaysUnresolved() {
        RaftSession session = session(follower);
        cluster.loses = message -> message instanceof ForwardedResult;
        var command = session.propose(bytes("bad"));
        cluster.settle();

        cluster.validators.put(leader, ONLY_GOOD);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(3));

        assertThatThrownBy(() -> command.getNow(null)).hasCauseInstanceOf(UnresolvedCommandException.class);
        cluster.validators.clear();
        var resolved = session.resolve(1);
        cluster.advance(Duration.ofMillis(200));
        assertThat(resolved).isCompleted();
        assertThat(cluster.applied(leader)).containsExactly("bad");
    }

    @Test
    void aFollowerProtectsALeaderWithoutAValidator() {
        cluster.validators.put(follower, ONLY_GOOD);

        cluster.assertRefused(cluster.propose(follower, "bad"), Reason.INVALID);

        assertThat(cluster.sent(ForwardedProposal.class)).isEmpty();
    }

    @Test
    void theRefusalUsesACodeThatOlderFollowersTreatAsFinal() {
        cluster.validators.put(leader, ONLY_GOOD);

        cluster.assertRefused(cluster.propose(follower, "bad"), Reason.INVALID);

        assertThat(cluster.sent(ForwardedFailure.class))
                .extracting(ForwardedFailure::reason)
                .containsExactly(ForwardedFailure.Reason.TOO_LARGE);
    }

    @Test
    void anErrorInTheValidatorDoesNotStopTheLeader() {
        cluster.validators.put(leader, command -> {
            throw new StackOverflowError();
        });

        cluster.assertRefused(cluster.propose(follower, "deep"), Reason.INVALID);

        assertThat(cluster.node(leader).status().isLeader()).isTrue();
    }

    private RaftSession session(long id) {
        var opened = RaftSession.open(cluster.node(id).sessions(), 1000, SessionRetry.times(5));
        cluster.advance(Duration.ofMillis(200));
        return opened.getNow(null);
    }
}
