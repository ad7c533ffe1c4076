package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.shared.session.SessionScope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A session that is opened as soon as a new cluster has a leader. */
final class FirstSessionTest {

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(3, SteppedNode.config().build());

    @Test
    void isBoundToTheHistory() {
        CompletableFuture<RaftSession> session = openBeforeTheFirstCommit();

        assertThat(session).isCompletedWithValueMatching(opened -> SessionScope.isBound(opened.id()));
    }

    @Test
    void doesNotWaitForAMemberThatIsDown() {
        cluster.loses = AppendEntriesAccepted.class::isInstance;
        cluster.stop(cluster.follower());

        CompletableFuture<RaftSession> session = openBeforeTheFirstCommit();

        assertThat(session).isCompleted();
    }

    private CompletableFuture<RaftSession> openBeforeTheFirstCommit() {
        cluster.loses = AppendEntriesAccepted.class::isInstance;
        long leader = cluster.awaitLeader();
        CompletableFuture<RaftSession> session =
                RaftSession.open(cluster.node(leader).sessions(), 100, SessionRetry.never());
        cluster.settle();
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(3));
        return session;
    }
}
