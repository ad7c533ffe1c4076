package io.balsa.raft.benchmarks.edge;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.SoleNode;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The CPU time of this process for a select by key: as a node's local read, and on a bare connection in one open transaction. */
final class Selects {

    private static final String BARE = "bare";
    private static final String BALSA = "balsa";
    private static final String CPU = "CPU us/select";
    private static final int ROWS = 30_000;
    private static final int WARM_UP_ROUNDS = 3;

    private Selects() {}

    /** Each turn has {@code count} selects. */
    static Report compare(Path dir, int count, int rounds) throws IOException, InterruptedException, SQLException {
        SqliteStateMachine machine =
                new SqliteStateMachine(dir.resolve("node.db"), (Connection db, Command command) -> {
                    fill(db);
                    return new byte[0];
                });
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = SoleNode.start(machine, dir.resolve("sqlite"), network);
                Connection bare = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve("bare.db"))) {
            var _ = node.propose(new byte[1]).join();
            fill(bare);
            bare.setAutoCommit(false);
            Runnable direct = () -> {
                for (int i = 0; i < count; i++) {
                    select(bare, i);
                }
            };
            Runnable reads =
                    () -> Bursts.run(count, i -> node.read(ReadPolicy.LOCAL, () -> machine.query(db -> select(db, i))));
            Rounds results = new Rounds(List.of(CPU), 1);
            Setting setting = Setting.of("selects", count);
            for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
                results.add(Math.max(0, round), BARE, setting, () -> measure(direct, count));
                results.add(Math.max(0, round), BALSA, setting, () -> measure(reads, count));
            }
            return new Report(List.of(BARE, BALSA), Optional.of(BARE), List.of(CPU), results.measurements());
        }
    }

    private static void fill(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate("CREATE TABLE notes (id INTEGER PRIMARY KEY, body BLOB)");
            statement.executeUpdate("WITH RECURSIVE ids (id) AS (SELECT 0 UNION ALL SELECT id + 1 FROM ids LIMIT "
                    + ROWS + ") INSERT INTO notes SELECT id, zeroblob(200) FROM ids");
        }
    }

    private static byte[] select(Connection db, int number) {
        try (PreparedStatement select = db.prepareStatement("SELECT body FROM notes WHERE id = ?")) {
            select.setLong(1, number * 7L % ROWS);
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    throw new IllegalStateException("select " + number + " found no row");
                }
                return row.getBytes(1);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, Double> measure(Runnable selects, int count) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long beforeNanos = system.getProcessCpuTime();
        selects.run();
        return Map.of(CPU, (system.getProcessCpuTime() - beforeNanos) / 1e3 / count);
    }
}
