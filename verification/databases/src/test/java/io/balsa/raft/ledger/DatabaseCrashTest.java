package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Injects faults into a three-process ledger under load: {@code crash.rounds} rounds of {@code kill -9}, then failing database
 * writes. After each, every replica must hold exactly the acknowledged transfers and remember its sessions.
 */
@EnabledOnOs(OS.LINUX)
@Tag("soak")
final class DatabaseCrashTest {

    private static final int ROUNDS = Integer.getInteger("crash.rounds", 2);
    private static final long SEED = Long.getLong("crash.seed", 1);
    private static final List<Integer> ALL = LedgerCluster.ALL;

    private enum Fault {
        KILL_ALL,
        KILL_RESTORING,
        KILL_LEADER,
        KILL_RECEIVING,
        KILL_TWO,
        KILL_ALL_WITH_ONE_RESTORED,
        FAIL_WRITES
    }

    @TempDir
    private Path directory;

    private final Random random = new Random(SEED);
    private final Map<Fault, Integer> survived = new EnumMap<>(Fault.class);
    private LedgerCluster cluster;
    private TransferLoad load;
    private int resumes;

    @ParameterizedTest
    @EnumSource
    void balancesStayExact(LedgerServer.Database database) throws IOException {
        List<Fault> kills = Stream.of(Fault.values())
                .filter(fault -> fault != Fault.FAIL_WRITES)
                .toList();
        cluster = new LedgerCluster(database, directory);
        try {
            cluster.start(ALL, LedgerServer.Pause.NEVER);
            load = new TransferLoad(cluster, random);
            for (int round = 0; round < ROUNDS; round++) {
                survive(kills.get(round % kills.size()));
            }
            survive(Fault.FAIL_WRITES);

            assertThat(resumes).as("restarts that kept their database").isPositive();
            System.out.printf(
                    "%s: %d transfers, %d resumes, survived %s%n", database, load.acknowledged(), resumes, survived);
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + SEED + ", after " + survived + ": " + e + cluster.logTails(), e);
        } finally {
            if (load != null) {
                load.close();
            }
            cluster.close();
        }
    }

    private void survive(Fault fault) throws Exception {
        TransferLoad.Client idle = load.new Client(random.nextLong());
        String firstReply = idle.transfer(0);
        load.start(fault == Fault.FAIL_WRITES ? 4096 : 128);
        load.awaitMore(random.nextInt(10, LedgerServer.SNAPSHOT_ENTRIES));

        List<Integer> victims = prepare(fault);
        cluster.kill(victims);
        cluster.start(victims, LedgerServer.Pause.NEVER);
        load.awaitMore(20);

        String expected = load.stop().toString();
        for (int id : ALL) {
            assertThat(idle.repeatAt(id)).as("a duplicate sent to node %d", id).isEqualTo(firstReply);
            assertThat(cluster.ask(id, "balances"))
                    .as("balances of node %d", id)
                    .isEqualTo(expected);
            assertThat(cluster.ask(id, "divergences"))
                    .as("divergences at node %d", id)
                    .isEqualTo("[]");
            assertThat(cluster.notice(id, LedgerServer.STOPPED)).isNotDone();
            resumes += victims.contains(id) && cluster.ask(id, "rebuilt").equals("false") ? 1 : 0;
        }
        survived.merge(fault, 1, Integer::sum);
    }

    /** Brings the cluster to the moment of the kill, and returns the nodes to kill. */
    private List<Integer> prepare(Fault fault) throws Exception {
        int chosen = ALL.get(random.nextInt(ALL.size()));
        return switch (fault) {
            case KILL_ALL -> ALL;
            case KILL_TWO -> nodes(id -> id != chosen);
            case KILL_LEADER ->
                await().atMost(LedgerCluster.PATIENCE)
                        .until(
                                () -> nodes(id -> cluster.ask(id, "leads").equals("true")),
                                leaders -> leaders.size() == 1);
            case KILL_RECEIVING -> pauseInstallation(chosen, LedgerServer.Pause.RECEIVING);
            case KILL_RESTORING -> pauseInstallation(chosen, LedgerServer.Pause.RESTORING);
            case KILL_ALL_WITH_ONE_RESTORED -> {
                pauseInstallation(chosen, LedgerServer.Pause.RESTORED);
                yield ALL;
            }
            case FAIL_WRITES -> failDatabaseWrites();
        };
    }

    private List<Integer> pauseInstallation(int id, LedgerServer.Pause pause) throws Exception {
        cluster.kill(List.of(id));
        load.awaitMore(4 * LedgerServer.SNAPSHOT_ENTRIES);
        cluster.start(List.of(id), pause);

        assertThat(cluster.notice(id, LedgerServer.PAUSED))
                .succeedsWithin(LedgerCluster.PATIENCE)
                .isEqualTo("ok " + pause);
        LockSupport.parkNanos(random.nextInt(40_000_000)); // spreads the kills over the steps of a restore
        return List.of(id);
    }

    /**
     * A file size limit simulates a full disk without privileges. Log segments stay below the limit, but database files
     * exceed it.
     */
    private List<Integer> failDatabaseWrites() throws IOException, InterruptedException {
        for (int id : ALL) {
            cluster.limitFileSize(id, 2 * LedgerServer.SEGMENT_BYTES);
        }
        List<Integer> stopped = await().atMost(LedgerCluster.PATIENCE)
                .until(
                        () -> nodes(
                                id -> cluster.notice(id, LedgerServer.STOPPED).isDone()),
                        ids -> ids.size() >= 2);

        assertThat(stopped)
                .map(id -> cluster.notice(id, LedgerServer.STOPPED).join())
                .anyMatch(reason -> reason.matches(".*ledger\\.db: .*(SQLITE_IOERR|SQLITE_FULL|File too large).*"));
        return ALL;
    }

    private static List<Integer> nodes(Predicate<Integer> condition) {
        return ALL.stream().filter(condition).toList();
    }
}
