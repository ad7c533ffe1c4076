package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When a leader spends a message on announcing a commit. */
@DisplayName("AwaitedCommitTest: A commit that a follower awaits")
class AwaitedCommitTest {

    private final TestServer leader = Setup.cluster(3).leader(1);

    @BeforeEach
    void appendTheEntry() {
        propose(leader, "awaited");
    }

    @Test
    @DisplayName("is announced once, and only to that follower")
    void isAnnouncedOnce() {
        syncAndAcknowledge(leader, 2, 3);
        leader.takeSent();

        leader.handle(new Input.CommitAwaited(TWO, 2));
        leader.handle(new Input.CommitAwaited(TWO, 2));

        assertThat(leader.takeSent(AppendEntries.class))
                .extracting(AppendEntries::to, AppendEntries::leaderCommit)
                .containsExactly(tuple(TWO, 2L));
    }

    @Test
    @DisplayName("costs no message if later entries have carried it")
    void isCarriedByLaterEntries() {
        syncAndAcknowledge(leader, 2, 3);
        propose(leader, "later");
        leader.takeSent();

        leader.handle(new Input.CommitAwaited(TWO, 2));
        syncAndAcknowledge(leader, 2, 3);

        assertThat(leader.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("is announced only when the entries in flight have committed")
    void waitsForEntriesInFlight() {
        propose(leader, "in flight");
        leader.sync();
        Setup.acknowledge(leader, 2, 2);
        leader.takeSent();

        leader.handle(new Input.CommitAwaited(TWO, 2));
        assertThat(leader.takeSent()).isEmpty();
        syncAndAcknowledge(leader, 2, 3);

        assertThat(leader.takeSent(AppendEntries.class))
                .extracting(AppendEntries::to, AppendEntries::leaderCommit)
                .containsExactly(tuple(TWO, 3L));
    }
}
