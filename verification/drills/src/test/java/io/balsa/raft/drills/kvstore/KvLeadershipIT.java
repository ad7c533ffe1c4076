package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("alone")
@Tag("long")
@DisplayName("KvLeadershipIT: In a cluster of three processes, the leader")
class KvLeadershipIT extends ProcessClusterFixture {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(800);
    private static final List<Long> ALL = List.of(1L, 2L, 3L);

    private void start(Duration electionTimeout) throws IOException {
        LocalCluster.Options options =
                LocalCluster.Options.of(3, electionTimeout).withProgram(StallingDiskMain.class.getName());
        String classPath = Jar.withTestClasses();
        create(classPath, options);
        cluster.startAll();
        operator.awaitLeader();
    }

    @Test
    @DisplayName("transfers leadership to a given server and back under load, and no write is lost")
    void transfersLeadership() throws Exception {
        start(Timeouts.ABOVE_PAUSES);
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 4)) {
            awaitMore(load);
            long first = operator.awaitLeader();
            long second = first % 3 + 1;

            operator.transfer(second);
            assertThat(operator.awaitLeaderOtherThan(first)).isEqualTo(second);
            awaitMore(load);
            operator.transfer(first);
            assertThat(operator.awaitLeaderOtherThan(second)).isEqualTo(first);
            awaitMore(load);
            acknowledged = load.finish();
            assertThat(load.unforeseen()).isEmpty();
        }
        operator.assertNothingMissing(ALL, acknowledged);
    }

    /**
     * A priority only delays the other servers' campaigns, so a slow favourite can still lose. The test therefore checks what holds at
     * any speed: another server never wins before its delay has passed.
     */
    @Tag("soak")
    @Test
    @DisplayName("is succeeded by the server with the highest priority, unless that server is too slow")
    void isSucceededByPriority() throws Exception {
        start(ELECTION_TIMEOUT);
        long favourite = operator.awaitLeader() % 3 + 1;
        operator.prioritize(favourite, 100);
        int wins = 0;
        for (int round = 1; round <= 20 && wins < 3; round++) {
            if (operator.awaitLeader() == favourite) {
                operator.transfer(favourite % 3 + 1);
            }
            long leader = operator.awaitLeaderOtherThan(favourite);
            long sinceNanos = System.nanoTime();
            operator.prioritize(
                    leader, round); // the third server hears of this change, and then has two priorities above its own
            ALL.forEach(operator::awaitCaughtUp);

            cluster.pause(leader);
            long successor = awaitSuccessor(leader, favourite);

            if (successor == favourite) {
                wins++;
            } else {
                assertThat(Duration.ofNanos(System.nanoTime() - sinceNanos))
                        .isGreaterThanOrEqualTo(ELECTION_TIMEOUT.multipliedBy(3));
            }
            cluster.resume(leader);
            awaitSuccessor(leader, leader);
        }
        assertThat(wins).isEqualTo(3);
    }

    /** Asks only one server, because a request to a paused one would wait for its timeout. */
    private long awaitSuccessor(long former, long witness) {
        return await().atMost(PATIENCE).until(() -> operator.stat(witness, "leaderId"), id -> id > 0 && id != former);
    }

    @Tag("soak")
    @Test
    @DisplayName("steps down when its disk stalls, although it could still send heartbeats")
    void stepsDownOnAStalledDisk() throws Exception {
        start(ELECTION_TIMEOUT);
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 4)) {
            awaitMore(load);
            long leader = operator.awaitLeader();
            Path stall = StallingDiskMain.switchOf(cluster.dataOf(leader));

            Files.createFile(stall);
            load.watch();
            operator.awaitLeaderOtherThan(leader);
            assertThat(load.awaitFirst(PATIENCE)).as("a write is acknowledged").isPresent();
            awaitMore(load);
            assertThat(cluster.logOf(leader)).content().contains("the disk has been stalled for");

            Files.delete(stall);
            operator.awaitCaughtUp(leader);
            assertThat(cluster.logOf(leader)).content().contains("the disk has recovered");
            acknowledged = load.finish();
            assertThat(load.unforeseen()).isEmpty();
        }
        operator.assertNothingMissing(ALL, acknowledged);
    }

    @Tag("soak")
    @Test
    @DisplayName("reports a silent follower and its return, and remains the leader")
    void reportsASilentFollower() throws Exception {
        start(ELECTION_TIMEOUT);
        long leader = operator.awaitLeader();
        long term = operator.stat(leader, "term");
        long silent = leader % 3 + 1;
        Duration threshold = ELECTION_TIMEOUT.multipliedBy(5);

        long begun = System.nanoTime();
        cluster.pause(silent);
        awaitLog(leader, "peer=" + silent + " suspected");
        Duration reportedAfter = Duration.ofNanos(System.nanoTime() - begun);
        long silence = operator.memberAt(leader, silent)
                .orElseThrow()
                .path("lastContactMillis")
                .asLong();
        assertThat(silence).isGreaterThanOrEqualTo(threshold.toMillis());
        assertThat(reportedAfter).isLessThan(threshold.plusSeconds(5)); // allows for a slow machine
        assertThat(operator.stat(leader, "term")).isEqualTo(term);

        cluster.resume(silent);
        awaitLog(leader, "peer=" + silent + " is responding again");
        assertThat(LocalCluster.await(
                        PATIENCE,
                        () -> operator.memberAt(leader, silent)
                                .filter(member ->
                                        member.path("lastContactMillis").asLong() < threshold.toMillis())
                                .isPresent()))
                .isTrue();
        assertThat(operator.awaitLeader()).isEqualTo(leader);
        assertThat(operator.stat(leader, "term")).isEqualTo(term);
    }
}
