package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Directories;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dmembership.writes=N} sets the number of writes between two steps; the default is 300. */
@Tag("soak")
@DisplayName("KvMembershipIT: A cluster of real processes whose members change while clients write")
class KvMembershipIT extends ProcessClusterFixture {

    private static final int WRITES = Integer.getInteger("membership.writes", 300);
    private static final int SERVERS = 6;

    @BeforeEach
    void start() throws IOException {
        LocalCluster.Options options = LocalCluster.Options.of(1, Duration.ofMillis(800))
                .withSlots(SERVERS)
                .withExtras("--snapshot-every", "500", "--snapshot-trailing", "100");
        create(options);
        cluster.startAll();
        operator.awaitLeader();
    }

    @Test
    @DisplayName(
            "keeps all writes while it grows to five, shrinks to three without its leader, and a member is replaced and wiped")
    void keepsAllWrites() throws Exception {
        Map<String, String> acknowledged;
        long wiped;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 4)) {
            for (long id = 2; id <= 5; id++) {
                awaitMore(load, WRITES);
                operator.startAndAdd(id);
            }
            awaitMore(load, WRITES);
            assertThat(operator.voters(operator.awaitLeader())).containsExactly(1L, 2L, 3L, 4L, 5L);

            long leader = operator.awaitLeader();
            operator.remove(leader);
            awaitMore(load, WRITES);
            long next = operator.awaitLeaderOtherThan(leader);
            long other = Stream.of(1L, 2L, 3L, 4L, 5L)
                    .filter(id -> id != leader && id != next)
                    .findFirst()
                    .orElseThrow();
            operator.remove(other);
            awaitMore(load, WRITES); // the two removed servers still run, and must not disrupt the cluster
            assertThat(operator.voters(operator.awaitLeader())).hasSize(3).doesNotContain(leader, other);
            cluster.kill(leader);
            cluster.kill(other);

            long old = followerOf(operator.awaitLeader());
            operator.startAndReplace(old, 6);
            cluster.kill(old);
            awaitMore(load, WRITES);
            assertThat(operator.voters(operator.awaitLeader()))
                    .hasSize(3)
                    .contains(6L)
                    .doesNotContain(old);

            wiped = followerOf(operator.awaitLeader());
            wipe(wiped);
            awaitMore(load, WRITES);
            acknowledged = load.finish();
            assertThat(load.unforeseen()).isEmpty();
        }

        Set<Long> members = operator.voters(operator.awaitLeader());
        assertThat(members).hasSize(3).contains(wiped);
        operator.assertNothingMissing(members, acknowledged);
        System.out.println("members: " + acknowledged.size() + " acknowledged writes, all on " + members);
    }

    /** Restarts a server with its id and an empty disk. The server first loses its vote, and later regains it. */
    private void wipe(long id) throws Exception {
        cluster.kill(id);
        Directories.delete(cluster.dataOf(id));
        cluster.startJoining(id);
        cluster.awaitUp(id);
        assertThat(LocalCluster.await(
                        PATIENCE,
                        () -> LongStream.rangeClosed(1, SERVERS)
                                .anyMatch(server -> hasLogged(server, "peer=" + id + " has lost its store"))))
                .as("the leader reports that server %d has lost its store", id)
                .isTrue();
        assertThat(LocalCluster.await(
                        PATIENCE, () -> operator.voters(operator.awaitLeader()).contains(id)))
                .as("server %d votes again", id)
                .isTrue();
        operator.awaitCaughtUp(id);
    }

    private long followerOf(long leader) {
        return operator.voters(leader).stream()
                .filter(id -> id != leader)
                .findFirst()
                .orElseThrow();
    }
}
