package io.balsa.raft.drills.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.drills.witness.JournalNode.State;
import io.balsa.raft.drills.witness.NodeProcess.Reply;
import io.balsa.raft.fixtures.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The failures that the manual's page on witnesses lists. */
@Tag("soak")
@Tag("alone")
@DisplayName("WitnessFaultsIT: Two full replicas and a witness")
class WitnessFaultsIT extends WitnessedGroup {

    private static final int MAX_MARKER_BYTES = 4096;

    enum Relief {
        DEMOTION,
        RETURN
    }

    @ParameterizedTest(name = "on {0} state")
    @EnumSource(names = {"SQLITE", "TIMED"})
    @DisplayName("fail over through the witness again and again")
    void onlyWitnessHasTail(State kind) throws Exception {
        state = kind;
        boot();

        for (int round = 0; round < 3; round++) {
            writes.startLoad();
            start(failOverThrough(WITNESS));
            awaitVoters(1, 2, WITNESS);
        }

        assertNothingLost(1, 2);
    }

    @ParameterizedTest(name = "of {0} state")
    @EnumSource(names = {"SQLITE", "PLAIN", "COMPRESSED"})
    @DisplayName("bring back a killed witness with only the start of a snapshot")
    void killWitness(State kind) throws Exception {
        state = kind;
        boot();
        writes.startLoad();
        writes.write(1_000);
        kill(WITNESS);
        writes.stopLoad();
        long skipped = writeLargeState();

        start(WITNESS);

        assertCaughtUpByMarker(skipped);
        failOverThrough(WITNESS);
    }

    @Test
    @DisplayName("return the vote to a wiped witness under load")
    void wipedWitness() throws Exception {
        boot();
        long skipped = writeLargeState();
        writes.startLoad();

        killAndWipe(WITNESS);
        start(WITNESS);

        assertCaughtUpByMarker(skipped);
        failOverThrough(WITNESS);
    }

    /** Returns an index that no full replica's log has any longer. */
    private long writeLargeState() {
        writes.setCommandBytes(64 << 10);
        writes.write(768);
        writes.setCommandBytes(128);
        long index = report(leader()).commitIndex();
        writeUntilDropped(1, index);
        writeUntilDropped(2, index);
        long bytes = report(leader()).snapshotBytes();
        assertThat(bytes >> 20).isBetween(state == State.COMPRESSED ? 24L : 48L, state == State.COMPRESSED ? 36L : 56L);
        return index;
    }

    private void assertCaughtUpByMarker(long skipped) {
        awaitVoters(1, 2, WITNESS);
        assertThat(node(WITNESS).number("first-index")).isGreaterThan(skipped);
        assertThat(report(WITNESS).snapshotBytes()).isBetween(1L, (long) MAX_MARKER_BYTES);
        assertThat(node(1).number("sent-snapshot-bytes") + node(2).number("sent-snapshot-bytes"))
                .isPositive()
                .isLessThan(report(leader()).snapshotBytes() / 2);
    }

    @Test
    @DisplayName("feed a replica from the witness's log after a long absence and the loss of the leader's disk")
    void longAbsence() throws Exception {
        boot();
        int leader = leader();
        int absent = other(leader);
        long had = report(absent).lastIndex();
        kill(absent);
        writes.write(3_000);
        kill(WITNESS);
        start(WITNESS);
        writeUntilDropped(leader, had + 3_000);
        awaitReport(WITNESS, "reports its held log", report -> report.has(Kind.WITNESS));
        assertThat(node(WITNESS).number("first-index")).isLessThanOrEqualTo(had + 1);

        killAndWipe(leader);
        start(absent);

        assertNothingLost(absent);
        start(leader);
        awaitVoters(1, 2, WITNESS);
        writeUntilDropped(WITNESS, had + 3_000);
        awaitReport(WITNESS, "is healthy", report -> report.problems().isEmpty());
        assertNothingLost(1, 2);
    }

    @Test
    @DisplayName("elect no leader without the only state, after the other replica has lost its disk")
    void wipedFull() throws Exception {
        boot();
        writeUntilDropped(WITNESS, 1_000);
        int leader = leader();
        int wiped = other(leader);
        killAndWipe(wiped);
        writes.write(1_000);
        int termsLed = report(WITNESS).termsLed();

        kill(leader);
        start(wiped);

        assertThat(report(wiped).ready()).isFalse();
        assertThroughout(() -> {
            assertThat(report(wiped).termsLed()).isZero();
            assertThat(report(WITNESS).termsLed()).isEqualTo(termsLed);
        });
        start(leader);
        writes.startLoad();
        awaitVoters(1, 2, WITNESS);
        failOverThrough(WITNESS);
    }

    @Test
    @DisplayName("resume with any two nodes after all were killed under load")
    void restartAll() throws Exception {
        boot();

        for (int round = 0; round < 3; round++) {
            int leader = leader();
            int behind = other(leader);
            int[] ids = {leader, behind, WITNESS};
            writes.startLoad();
            writePast(behind);
            kill(ids);
            start(ids[(round + 1) % 3], ids[(round + 2) % 3]);
            assertNothingLost(round == 0 ? behind : leader);
            start(ids[round]);
            awaitVoters(1, 2, WITNESS);
        }

        assertNothingLost(1, 2);
    }

    @Test
    @DisplayName(
            "serve and overwrite nothing while the only running replica needs entries that the witness has dropped")
    void stranded() throws Exception {
        boot();
        int stranded = other(leader());
        Path image = directory.resolve("image");
        kill(stranded);
        long imageEnd = report(leader()).lastIndex();
        Launcher.program("cp", "-a", dataOf(stranded).toString(), image.toString())
                .run(directory)
                .succeeded();
        start(stranded);
        writeUntilDropped(WITNESS, imageEnd + 1_000);
        kill(other(stranded));
        killAndWipe(stranded);

        Files.move(image, dataOf(stranded));
        start(stranded);

        awaitReport(
                WITNESS, "leads, and cannot feed the replica", report -> report.leads() && report.has(Kind.WITNESS));
        CompletableFuture<Reply> read = node(stranded).send("read LINEARIZABLE");
        assertThroughout(() -> {
            assertThat(report(stranded).termsLed()).isZero();
            assertThat(report(stranded).appliedIndex()).isLessThanOrEqualTo(imageEnd);
            assertThat(read.isDone() && read.join().isOk()).isFalse();
            assertThat(node(WITNESS).ask("propose").outcome()).isEqualTo("NotLeaderException");
            assertThat(report(WITNESS).leadershipCalls()).isZero();
        });
        start(other(stranded));
        awaitVoters(1, 2, WITNESS);
        assertNothingLost(1, 2);
    }

    @ParameterizedTest(name = "until the replica''s {0}; the leader restarts: {1}")
    @CsvSource({"DEMOTION, true", "RETURN, false", "DEMOTION, false", "RETURN, true"})
    @DisplayName("refuse commands but serve reads while the witness is nearly full and a replica is away")
    void fullWitness(Relief relief, boolean leaderRestarts) throws Exception {
        witnessDiskBytes = (256 + 20) << 20;
        boot();
        int leader = leader();
        int absent = other(leader);
        kill(absent);
        writes.setCommandBytes(16 << 10);
        writes.startLoad();
        awaitReport(WITNESS, "is nearly full", report -> report.has(Kind.DISK_FULL));
        awaitReport(leader, "reports both peers", report -> report.has(Kind.PEER_LAGS) && report.has(Kind.PEER_SILENT));
        // Health reads the clock, but the leader acts on the silence only with its next heartbeat. A read causes one.
        assertThat(askLeader("read LINEARIZABLE").isOk()).isTrue();
        assertThat(askLeader("propose").outcome()).isEqualTo("DISK_FULL");
        long stored = report(WITNESS).lastIndex();
        if (leaderRestarts) {
            kill(leader);
            start(leader);
            awaitReport(leader, "hears of the full disk again", report -> report.has(Kind.PEER_LAGS));
        }

        assertThat(askLeader("propose").outcome()).isEqualTo("DISK_FULL");
        assertThroughout(() -> assertThat(askLeader("read LINEARIZABLE").isOk()).isTrue());
        assertThat(report(WITNESS).lastIndex())
                .as("at most the load's retries and a few no-ops")
                .isLessThanOrEqualTo(stored + 2 * Writes.LOAD_WRITERS + 5);

        if (relief == Relief.DEMOTION) {
            change("demote " + absent);
            assertNothingLost(leader);
            awaitReport(leader, "reports the single copy", report -> report.has(Kind.WITNESS));
            awaitReport(WITNESS, "has space again", report -> !report.has(Kind.DISK_FULL));
            start(absent);
            change("promote " + absent);
        } else {
            start(absent);
        }
        writes.stopLoad();
        awaitVoters(1, 2, WITNESS);
        awaitReport(WITNESS, "is healthy", report -> report.problems().isEmpty());
        assertNothingLost(1, 2);
    }

    @Test
    @DisplayName("report different results without a quarantine, until one replica is replaced")
    void divergence() throws Exception {
        boot();
        int skewed = other(leader());

        node(skewed).ask("skew");
        writes.write(1_000);

        for (int id : new int[] {1, 2}) {
            Report report = awaitReport(id, "reports the difference", now -> now.has(Kind.REPLICAS_DIFFER));
            assertThat(report.has(Kind.DIVERGED)).isFalse();
        }
        assertNothingLost(1, 2);
        killAndWipe(skewed);
        start(skewed);
        writes.startLoad();
        awaitVoters(1, 2, WITNESS);
        for (int id : new int[] {1, 2, WITNESS}) {
            awaitReport(id, "is healthy", report -> report.problems().isEmpty());
        }
        assertNothingLost(1, 2);
    }

    @Test
    @DisplayName("keep committing while one random node after another is killed or wiped")
    void random() throws Exception {
        long seed = Long.getLong("witness.seed", 1);
        Random random = new Random(seed);
        boot();
        writes.startLoad();

        for (int fault = Integer.getInteger("witness.faults", 8); fault > 0; fault--) {
            int leader = leader();
            int victim = random.nextBoolean() ? leader : 1 + random.nextInt(3);
            boolean lags = random.nextBoolean() && victim == leader;
            boolean wipes = random.nextInt(3) == 0;
            System.out.printf("seed %d: node %d of leader %d, lag %b, wipe %b%n", seed, victim, leader, lags, wipes);
            if (lags) {
                writePast(other(leader));
            }
            writes.write(random.nextInt(1_000));
            if (wipes) {
                killAndWipe(victim);
            } else {
                kill(victim);
            }
            heal();
            writes.write(1 + random.nextInt(2_000));
            start(victim);
            awaitVoters(1, 2, WITNESS);
        }

        assertNothingLost(1, 2);
    }
}
