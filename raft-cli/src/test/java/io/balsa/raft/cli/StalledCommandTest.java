package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.admin.json.StatusJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("StalledCommandTest: What a stalled node reports to balsa doctor")
@Timeout(60)
class StalledCommandTest {

    private final CompletableFuture<byte[]> released = new CompletableFuture<>();

    /** A node looks for stalls once per election timeout. A sole voter keeps its leadership when one expires. */
    private final Nodes nodes = new Nodes("stuck")
            .config(config -> config.electionTimeout(Duration.ofMillis(100))
                    .silenceThreshold(Duration.ofMillis(200))
                    .maxSyncDelay(Duration.ofMinutes(1)));

    @AfterEach
    void stop() {
        released.complete(new byte[0]);
        nodes.close();
    }

    @Test
    void namesTheCommandUntilItEnds() {
        RaftNode node = start(this::apply);

        var result = node.propose(new byte[1]);
        String sentence = awaitStall(node);
        var facts = StatusJson.applyFacts(node);
        released.complete(new byte[0]);

        long index = result.join().index();
        assertThat(sentence).endsWith(":" + index + ":" + result.join().term() + ", at its first attempt");
        assertThat(facts.get("stalledCommand"))
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsAllEntriesOf(Map.of("firstIndex", index, "lastIndex", index, "replayed", false))
                .containsKeys("history", "term", "seconds");
        assertThat(StatusJson.applyFacts(node)).containsEntry("stalledCommand", null);
    }

    @Test
    void namesTheCommandOfABatch() {
        RaftNode node = start(new BatchStateMachine() {
            @Override
            public byte[] apply(Command command) {
                return StalledCommandTest.this.apply(command);
            }

            @Override
            public List<byte[]> applyAll(List<Command> commands) {
                List<byte[]> results = new ArrayList<>();
                commands.forEach(command -> results.add(apply(command)));
                return results;
            }
        });

        var results = List.of(new byte[0], new byte[0], new byte[1], new byte[0]).stream()
                .map(node::propose)
                .toList();
        String sentence = awaitStall(node);
        released.complete(new byte[0]);

        assertThat(sentence)
                .containsPattern("the command \\w+:" + results.get(2).join().index() + ":");
    }

    @Test
    void doesNotBlameACommandForAQuery() {
        RaftNode node = start(this::apply);
        node.propose(new byte[0]).join();

        var _ = node.read(ReadPolicy.LINEARIZABLE, released::join);

        assertThat(awaitStall(node)).doesNotContain("inside");
        assertThat(StatusJson.applyFacts(node)).containsEntry("stalledCommand", null);
    }

    private byte[] apply(Command command) {
        return command.size() == 0 ? new byte[0] : released.join();
    }

    private RaftNode start(StateMachine machine) {
        nodes.start(nodes.builder(1, 1).stateMachine(machine));
        return nodes.leader();
    }

    /** On a busy machine, a thread may also stall briefly before it blocks. */
    private String awaitStall(RaftNode node) {
        await().until(() -> released.getNumberOfDependents() > 0);
        return await().until(
                        () -> node.health().problems().stream()
                                .map(RaftHealth.Problem::sentence)
                                .filter(sentence -> sentence.startsWith("the apply thread has made no progress"))
                                .toList(),
                        sentences -> !sentences.isEmpty())
                .get(0);
    }
}
