package io.balsa.raft.examples.queue;

import static io.balsa.raft.examples.queue.GoldenQueue.HOUR;
import static io.balsa.raft.examples.queue.GoldenQueue.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Retry;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the data directory that {@link GoldenQueue} wrote with release 7, at application level 2. {@code claims.txt} has the order in which
 * that release then gave out the ready jobs. The first has had seven attempts. Never rewrite these files.
 */
@Timeout(60)
@Tag("long")
class GoldenQueueTest {

    private static final Path GOLDEN = Path.of("src/test/golden/queue-release-7");

    private final List<String> releasedOrder = Files.readAllLines(GOLDEN.resolve("claims.txt"));
    private final Path data;
    private RaftNode node;

    GoldenQueueTest(@TempDir Path data) throws IOException {
        this.data = data;
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(GOLDEN.resolve("data.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Files.copy(zip, data.resolve(entry.getName()));
            }
        }
        node = GoldenQueue.start(data, 3);
    }

    @AfterEach
    void closeTheNode() {
        node.close();
    }

    @Test
    void queueFinishesItsJobsAtTheSecondLevel() {
        assertThat(work(releasedOrder.size())).isEqualTo(releasedOrder);
        assertThatOtherJobsEnd(releasedOrder.size());
    }

    @Test
    void queueFinishesItsJobsBeforeAndAfterTheThirdLevel() {
        List<String> done = work(10);

        activateTheThirdLevel();
        List.of("b", "a").forEach(id -> run(queue(), new Submit(id, "payload", 0)));
        node.snapshots().trigger().join();
        done.addAll(work(10));
        node.close();
        node = GoldenQueue.start(data, 3);
        done.addAll(work(releasedOrder.size() - 20));

        assertThat(done).isEqualTo(releasedOrder);
        assertThat(work(2)).containsExactly("b", "a");
        assertThatOtherJobsEnd(releasedOrder.size() + 2);
    }

    @Test
    void jobThatWasStarvingTheQueueIsParkedAfterItsNextAttempt() {
        String bad = releasedOrder.get(0);
        activateTheThirdLevel();

        run(queue(), new Claim(1));
        Rows parked = queue().await(Table.PARKED, rows -> rows.count() > 0).join();

        assertThat(parked.first()).map(job -> job.id() + " " + job.attempt()).containsExactly(bad + " 8");
        run(queue(), new Retry(bad));
        assertThat(work(releasedOrder.size())).startsWith(releasedOrder.get(1)).endsWith(bad);
    }

    /** The data also has a claimed job, two delayed jobs, and two jobs in the outbox. */
    private void assertThatOtherJobsEnd(int completed) {
        run(queue(), new Complete("snapshot-claimed", 1));
        run(queue(), new Cancel("snapshot-delayed"));
        run(queue(), new Cancel("log-delayed"));

        assertThat(queue().read(Table.JOBS).join().count()).isZero();
        assertThat(queue().read(Table.READY).join().count()).isZero();
        assertThat(queue().read(Table.OUTBOX).join().count()).isEqualTo(completed + 3);
    }

    private List<String> work(int jobs) {
        List<String> done = new ArrayList<>();
        while (done.size() < jobs) {
            Job job = run(queue(), new Claim(HOUR));
            done.add(run(queue(), new Complete(job.id(), job.attempt())).id());
        }
        return done;
    }

    private void activateTheThirdLevel() {
        node.features().activate(new Levels(Levels.LATEST_LIBRARY, 3)).join();
    }

    private TypedClient<Change, Reply, Table, Rows> queue() {
        return Jobs.PROTOCOL.client(node);
    }
}
