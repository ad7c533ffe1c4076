package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.Levels;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ApplicationLevelTest {

    /** A command is the level that it needs. The state lists the levels that the calls have seen. */
    private static final class Recorder implements StateMachine, CommandValidator {
        private String seen = "";

        @Override
        public void validate(ByteBuffer command) {
            ApplicationLevel.require(command.get());
        }

        @Override
        public byte[] apply(Command command) {
            seen += " apply" + ApplicationLevel.current();
            return new byte[] {(byte) ApplicationLevel.current()};
        }

        @Override
        public void levelChanged(int from, int to) {
            seen += " change" + ApplicationLevel.current();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            String captured = seen + " capture" + ApplicationLevel.current();
            return Optional.of(out ->
                    out.write((captured + " write" + ApplicationLevel.current()).getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            seen = new String(in.readAllBytes(), StandardCharsets.UTF_8) + " restore" + ApplicationLevel.current();
        }
    }

    @RegisterExtension
    private final RaftCluster<Recorder> cluster = RaftCluster.of(3, Recorder::new)
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES).forwardProposals(true))
            .customize(node -> node.applicationLevels(1, 3));

    @Test
    void aRestartSeesTheLevelOfItsSnapshotAndThenOfEachCommand() {
        long id = cluster.followers().get(0);
        cluster.propose(needing(1)).join();
        activate(2);
        cluster.node(id).barrier().join();
        cluster.node(id).snapshots().trigger().join();
        cluster.propose(needing(1)).join();
        activate(3);
        cluster.propose(needing(1)).join();

        cluster.restart(id);

        String seen = cluster.inspect(id, machine -> machine.seen + " query" + ApplicationLevel.current());
        assertThat(seen).isEqualTo(" apply1 change2 capture2 write2 restore2 apply2 change3 apply3 query3");
    }

    @Test
    void everyNodeRefusesAnEarlyCommandAndKeepsItsNeighbours() {
        for (RaftNode node : cluster.nodes()) {
            await().ignoreExceptions().untilAsserted(() -> node.barrier().join());
            var proposed = List.of(node.propose(needing(1)), node.propose(needing(2)), node.propose(needing(1)));

            assertEarly(proposed.get(1));
            CompletableFuture.allOf(proposed.get(0), proposed.get(2)).join();
        }
        assertEarly(cluster.propose(needing(2)));
        activate(2);
        cluster.propose(needing(2)).join();

        String seen = cluster.inspect(cluster.leader(), machine -> machine.seen);
        assertThat(seen).isEqualTo(" apply1".repeat(6) + " change2 apply2");
    }

    @Test
    @Tag("long")
    void aFollowerThatHasNotAppliedTheActivationForwardsTheCommand() {
        RaftNode follower = cluster.node(cluster.followers().get(0));
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        var _ = follower.read(ReadPolicy.LOCAL, () -> blocked.complete(true) && released.join());
        try {
            blocked.join();
            activate(2);

            var applied = follower.propose(needing(2));

            await().until(() -> cluster.inspect(cluster.leader(), machine -> machine.seen.endsWith("apply2")));
            released.complete(true);
            assertThat(applied.join().result()).containsExactly(2);
        } finally {
            released.complete(true);
        }
    }

    @Test
    void aLeaderOfTheOldBuildNeverGetsAnEarlyCommand() {
        try (Nodes nodes = new Nodes("mixed").config(config -> config.forwardProposals(true))) {
            RaftNode old = nodes.start(nodes.builder(1, 3));
            nodes.start(nodes.builder(2, 3));
            RaftNode upgraded =
                    nodes.start(nodes.builder(3, 3).stateMachine(new Recorder()).applicationLevels(1, 2));
            await().ignoreExceptions().until(() -> {
                if (upgraded.status().isLeader()) {
                    upgraded.transferLeadership(1).join();
                }
                return !nodes.leader().equals(upgraded);
            });
            await().ignoreExceptions().untilAsserted(() -> upgraded.barrier().join());

            assertEarly(upgraded.propose(needing(2)));

            assertThat(old.propose(needing(1)).join().result()).containsExactly(1);
        }
    }

    @Test
    void outsideANodeTheCallerGivesTheLevel() {
        assertThat(ApplicationLevel.callAt(2, ApplicationLevel::current)).isEqualTo(2);
        assertThatThrownBy(ApplicationLevel::current).hasMessageContaining("callAt");
    }

    @Tag("long")
    @Test
    void aDeclarationOutsideAValidatorAffectsNoCommand() {
        ApplicationLevel.require(2);

        assertThat(cluster.node(cluster.leader()).propose(needing(1)).join().result())
                .containsExactly(1);
    }

    private void activate(int level) {
        await().ignoreExceptions()
                .untilAsserted(() -> cluster.node(cluster.leader())
                        .features()
                        .activate(new Levels(2, level))
                        .join());
    }

    private static byte[] needing(int level) {
        return new byte[] {(byte) level};
    }

    private static void assertEarly(CompletableFuture<?> proposal) {
        assertThatThrownBy(proposal::join)
                .cause()
                .hasMessageContaining("balsa upgrade --application 2")
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.INVALID));
    }
}
