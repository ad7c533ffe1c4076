package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.TypedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Application level 3 on three nodes. The client has its own copy of the types of level 2, as a worker that was not upgraded does. */
@Tag("long")
class ThreeNodeQueueTest {

    sealed interface Change {}

    record Submit(String id, String payload, int delayMillis) implements Change {}

    record Claim(int leaseMillis) implements Change {}

    record Complete(String id, int attempt) implements Change {}

    record Reply(Optional<Job> job) {}

    enum Table {
        JOBS,
        READY
    }

    record Rows(long count, List<Job> first) {}

    record Job(String id, String payload, int attempt, long time) {}

    @RegisterExtension
    final RaftCluster<WorkQueue> cluster = RaftCluster.of(3, WorkQueue::new)
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES))
            .customize(node -> node.applicationLevels(1, 3));

    private final TypedClient<Change, Reply, Table, Rows> queue = JacksonCodec.protocol(
                    Change.class, Reply.class, Table.class, Rows.class)
            .client(cluster);

    @BeforeEach
    void activateTheThirdLevel() {
        cluster.node(cluster.leader())
                .features()
                .activate(new Levels(Levels.LATEST_LIBRARY, 3))
                .join();
    }

    @Test
    void jobsWithRandomIdsAreClaimedInTheOrderOfTheirSubmission() {
        List<String> ids = new Random(1).longs(300).mapToObj(Long::toHexString).toList();
        ids.forEach(id -> run(new Submit(id, "", 0)));

        List<String> claimed =
                ids.stream().map(id -> run(new Claim(3_600_000)).id()).toList();

        assertThat(claimed).isEqualTo(ids);
    }

    @Test
    void jobThatKillsTheOnlyWorkerDoesNotStarveTheOthers() {
        List.of("bad", "c", "b", "a").forEach(id -> run(new Submit(id, "", 0)));
        List<String> claimed = new ArrayList<>();

        for (int claim = 0; claim < 8; claim++) {
            Job job = run(new Claim(1));
            claimed.add(job.id());
            if (job.id().equals("bad")) {
                awaitTheEndOfEveryLease();
            } else {
                run(new Complete(job.id(), job.attempt()));
            }
        }

        assertThat(claimed).containsExactly("bad", "bad", "bad", "bad", "bad", "c", "b", "a");
    }

    private void awaitTheEndOfEveryLease() {
        await().until(() -> cluster.inspect(cluster.leader(), WorkQueue::nextDeadline) == WorkQueue.NO_DEADLINE);
    }

    private Job run(Change change) {
        return queue.propose(change).join().job().orElseThrow();
    }
}
