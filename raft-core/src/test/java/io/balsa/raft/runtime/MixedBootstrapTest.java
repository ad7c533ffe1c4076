package io.balsa.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.message.LevelReply;
import io.balsa.raft.message.PreVote;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("MixedBootstrapTest: The first command of a new cluster in which a voter replies late to the level survey")
class MixedBootstrapTest {

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(3, SteppedNode.config().build());

    private CompletableFuture<Applied> proposeBeside(SupportedLevels second) {
        cluster.stop(3);
        cluster.stop(2);
        cluster.wipe(2);
        cluster.levels = second;
        cluster.loses = message -> (message instanceof PreVote && message.from().value() == 2)
                || (message instanceof LevelReply
                        && cluster.server(1).node.status().isLeader());
        cluster.start(2);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        CompletableFuture<Applied> command = cluster.server(1).node.propose(SteppedNode.bytes("first"));
        cluster.advance(Duration.ofMillis(100));
        return command;
    }

    @Test
    @DisplayName("does not wait if that voter runs this release")
    void doesNotWait() {
        assertThat(proposeBeside(SupportedLevels.DEFAULT)).isCompleted();
    }

    @Test
    @DisplayName("waits for the reply if that voter would encode its values in another format")
    void waitsForAnEarlierRelease() {
        CompletableFuture<Applied> command = proposeBeside(new SupportedLevels(3, 1, 1));
        assertThat(command).isNotDone();

        cluster.loses = message -> false;
        cluster.advance(Duration.ofMillis(300));

        assertThat(command).isCompleted();
    }

    @Test
    @DisplayName("waits for one survey at most")
    void waitsForOneSurvey() {
        CompletableFuture<Applied> command = proposeBeside(new SupportedLevels(3, 1, 1));

        cluster.advance(Duration.ofMillis(1200));

        assertThat(command).isCompleted();
    }
}
