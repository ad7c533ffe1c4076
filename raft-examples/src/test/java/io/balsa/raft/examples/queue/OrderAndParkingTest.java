package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Delivered;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Retry;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of application level 3, without a node, so that each test decides which commands share a log time. */
@Tag("long")
class OrderAndParkingTest {

    private static final int LEASE = 1_000;

    private WorkQueue queue = new WorkQueue();
    private int level = 3;
    private long index;
    private long time = 1;

    @Test
    void jobsOfOneLogTimeKeepTheirOrder() {
        submit(0, "c", "a", "b");

        assertThat(claimAll()).containsExactly("c", "a", "b");
    }

    @Test
    void jobsOfOneLogTimeGoByIdBelowTheThirdLevel() {
        level = 2;
        submit(0, "c", "a", "b");

        assertThat(claimAll()).containsExactly("a", "b", "c");
    }

    @Test
    void delayedJobsKeepTheirOrderWhenTheyTakeSeveralExpiries() {
        String[] ids = IntStream.range(0, 250).mapToObj(i -> "job-" + (999 - i)).toArray(String[]::new);
        submit(50, ids);

        List<String> claimed = Stream.of(50, 1, 1)
                .flatMap(millis -> {
                    pass(millis);
                    return claimAll().stream();
                })
                .toList();

        assertThat(claimed).containsExactly(ids);
    }

    @Test
    void delayedJobJoinsTheQueueWhenItIsDue() {
        submit(50, "delayed");
        submit(0, "before");
        pass(50);
        submit(0, "after");

        assertThat(claimAll()).containsExactly("before", "delayed", "after");
    }

    @Test
    void abandonedJobsReturnToTheFrontInTheirOrder() {
        submit(0, "c", "b", "a");
        run(new Claim(LEASE));
        run(new Claim(1));

        pass(LEASE);

        assertThat(claimAll()).containsExactly("c", "b", "a");
    }

    @Test
    void orderSurvivesTheActivationAndASnapshot() throws IOException {
        level = 2;
        submit(0, "z");
        level = 3;
        submit(0, "y", "x");
        byte[] snapshot = snapshot();

        queue = new WorkQueue();
        queue.restore(new ByteArrayInputStream(snapshot));
        submit(0, "w");

        assertThat(claimAll()).containsExactly("z", "y", "x", "w");
    }

    @Test
    void jobIsParkedWhenItsFifthLeaseEnds() {
        submit(0, "bad", "good");

        abandon(5);

        assertThat(read(Table.PARKED)).isEqualTo(new Rows(1, List.of(new Job("bad", "payload", 5, time))));
        assertThat(read(Table.JOBS).count()).isEqualTo(2);
        assertThat(run(new Submit("bad", "", 0))).isEmpty();
        assertThat(claimAll()).containsExactly("good");
    }

    @Test
    void jobThatLostFourWorkersStillGoesFirst() {
        submit(0, "unlucky", "other");

        abandon(4);

        assertThat(claimAll()).containsExactly("unlucky", "other");
    }

    @Test
    void jobIsNeverParkedBelowTheThirdLevel() {
        level = 2;
        submit(0, "bad", "good");

        abandon(20);

        assertThat(claimAll()).containsExactly("bad", "good");
    }

    @Test
    void slowWorkerStillCompletesAParkedJob() {
        submit(0, "slow");
        abandon(5);

        assertThat(run(new Complete("slow", 5))).isPresent();
        assertThat(read(Table.PARKED).count()).isZero();
    }

    @Test
    void retriedJobGoesLastAndKeepsEarlierWorkersOut() {
        submit(0, "bad");
        abandon(5);
        submit(0, "waiting");

        assertThat(run(new Retry("bad"))).isPresent();

        assertThat(claimAll()).containsExactly("waiting", "bad");
        assertThat(IntStream.rangeClosed(1, 6)
                        .filter(attempt -> run(new Complete("bad", attempt)).isPresent()))
                .containsExactly(6);
    }

    @Test
    void retriedJobIsParkedAgainAfterOneAttempt() {
        submit(0, "bad");
        abandon(5);
        run(new Retry("bad"));

        abandon(1);

        assertThat(read(Table.PARKED).first()).map(Job::attempt).containsExactly(6);
    }

    @Test
    void onlyAParkedJobIsRetried() {
        submit(0, "claimed", "ready");
        submit(50, "delayed");
        run(new Claim(LEASE));

        assertThat(List.of("claimed", "ready", "delayed", "unknown"))
                .allMatch(id -> run(new Retry(id)).isEmpty());
    }

    @Test
    void listOfParkedJobsIsBounded() {
        for (int i = 0; i < 101; i++) {
            submit(0, "job-" + i);
            abandon(5);
        }

        assertThat(read(Table.PARKED).count()).isEqualTo(101);
        assertThat(read(Table.PARKED).first()).hasSize(100).map(Job::id).startsWith("job-0", "job-1", "job-2");
    }

    @Test
    void finishedJobsLeaveNoRow() throws IOException {
        submit(0, "job-parked", "job-done");
        abandon(5);
        run(new Claim(LEASE));

        run(new Cancel("job-parked"));
        run(new Delivered(List.of(run(new Complete("job-done", 1)).orElseThrow().slot())));

        assertThat(new String(snapshot(), StandardCharsets.ISO_8859_1)).doesNotContain("job-");
    }

    private void submit(int delayMillis, String... ids) {
        for (String id : ids) {
            assertThat(run(new Submit(id, "payload", delayMillis))).isPresent();
        }
    }

    private void abandon(int attempts) {
        for (int attempt = 0; attempt < attempts; attempt++) {
            assertThat(run(new Claim(LEASE))).isPresent();
            pass(LEASE);
        }
    }

    private List<String> claimAll() {
        return Stream.generate(() -> run(new Claim(LEASE)))
                .takeWhile(Optional::isPresent)
                .map(job -> job.orElseThrow().id())
                .toList();
    }

    private void pass(int millis) {
        time += millis;
        var _ = ApplicationLevel.callAt(level, () -> {
            queue.advance(time);
            return time;
        });
    }

    private Optional<Job> run(Change change) {
        var command = new Command(
                ++index, 1, time, ByteBuffer.wrap(Jobs.PROTOCOL.commands().encode(change)));
        return Jobs.PROTOCOL
                .results()
                .decode(ApplicationLevel.callAt(level, () -> queue.apply(command)))
                .job();
    }

    private Rows read(Table table) {
        return queue.read(table);
    }

    private byte[] snapshot() throws IOException {
        var out = new ByteArrayOutputStream();
        queue.snapshot().orElseThrow().writeTo(out);
        return out.toByteArray();
    }
}
