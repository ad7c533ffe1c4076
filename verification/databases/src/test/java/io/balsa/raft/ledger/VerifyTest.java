package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.ledger.VerifiedCluster.Run;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** {@code balsa verify} against ledgers on both database adapters. */
@Timeout(60)
@Tag("long")
class VerifyTest {

    @TempDir
    private Path directory;

    @AutoClose
    private VerifiedCluster cluster;

    @BeforeEach
    void create() {
        cluster = new VerifiedCluster(directory);
    }

    @Test
    void namesTheReplicaAndTableThatWereEditedDirectly() throws Exception {
        start(id -> sqlite("node-" + id));
        assertThat(cluster.verify().out()).startsWith("EQUAL").contains("node 3  agrees");

        edit("node-2", "UPDATE journal SET memo = 'forged'");
        Run edited = cluster.verify();
        edit("node-3", "UPDATE journal SET memo = 'lost'", "DROP TABLE accounts");
        Run disputed = cluster.verify("--json");
        Run denied = cluster.verifyAs("user");

        assertThat(edited.exitCode()).isEqualTo(17);
        assertThat(edited.out())
                .contains("node 1  agrees", "node 3  agrees")
                .containsPattern("node 2  differs +it differs from the majority in table journal\\R");
        assertThat(disputed.states(0)).containsExactly("disputed", "disputed", "differs");
        assertThat(disputed.json().at("/groups/0/replicas/2/sentence").asString())
                .isEqualTo(
                        "it differs from the majority in schema, table accounts; no majority agrees on table journal");
        assertThat(denied.exitCode()).isEqualTo(1);
        assertThat(denied.err()).contains("403");
    }

    @Test
    void comparesEveryGroupOfHostsWhileWritesContinue() throws Exception {
        for (int id = 1; id <= 3; id++) {
            String host = "host-" + id;
            cluster.startHost(id, group -> group == 3 ? sqlite(host) : rocks(host), List.of(3, 7));
        }
        List.of(3, 7).forEach(group -> cluster.transfer(group, "bank ann 5"));

        Run equal = underLoad(List.of(3, 7));
        edit("host-1", "DELETE FROM accounts WHERE name = 'ann'");
        Run all = cluster.verify();
        Run one = cluster.verify("--group", "7", "--json");

        assertThat(equal.exitCode()).as("%s", equal).isZero();
        assertThat(equal.json().path("groups").findValuesAsString("group")).containsExactly("3", "7");
        assertThat(all.exitCode()).isEqualTo(17);
        assertThat(all.out())
                .contains("1 of 2 groups are equal", "group 3 at", "node 1  differs")
                .doesNotContain("group 7");
        assertThat(one.exitCode()).isZero();
        assertThat(one.states(0)).containsExactly("agrees", "agrees", "agrees");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "rocks"})
    @Tag("soak")
    void findsNoDifferenceUnderLoad(String database) throws Exception {
        start(id -> database.equals("sqlite") ? sqlite("node-" + id) : rocks("node-" + id));

        for (int round = 0; round < 10; round++) {
            Run run = underLoad(List.of(0));

            assertThat(run.exitCode()).as("%s", run).isZero();
        }
    }

    @Test
    @Tag("soak")
    void reportsAStoppedReplicaAndThenItsEditedDirectory() throws Exception {
        start(id -> rocks("node-" + id));

        cluster.stop(3);
        Run stopped = cluster.verify("--json");
        putForeignKey(directory.resolve("node-3.rocks").resolve("live"));
        cluster.startNode(3, rocks("node-3"));
        cluster.transfer(0, "bank bob 1");
        Run edited = cluster.verify("--json");

        assertThat(stopped.exitCode()).isEqualTo(21);
        assertThat(stopped.states(0)).containsExactly("agrees", "agrees", "unreachable");
        assertThat(edited.exitCode()).isEqualTo(17);
        assertThat(edited.states(0)).containsExactly("agrees", "agrees", "differs");
    }

    @Test
    void saysWhyAReplicaWasNotCompared() throws Exception {
        StateContents unreadable = parts -> {
            throw new IOException("bad sector");
        };
        start(id -> switch (id) {
            case 1 -> command -> new byte[0];
            case 2 -> showing(unreadable);
            default -> showing(parts -> parts.apply("all").write(1));
        });

        Run first = cluster.verify("--json");
        cluster.stop(2);
        Run second = cluster.verify();

        assertThat(first.exitCode()).isEqualTo(21);
        assertThat(first.states(0)).containsExactly("unsupported", "failed", "alone");
        assertThat(first.out()).contains("bad sector", "does not implement captureContents");
        assertThat(second.out()).startsWith("INCOMPLETE").contains("node 2  unreachable");
    }

    @Test
    @Tag("soak")
    void givesUpOnAReplicaThatAppliesNothing() throws Exception {
        start(id -> sqlite("node-" + id));
        cluster.network.partition(Set.of(NodeId.of(1), NodeId.of(2)), Set.of(NodeId.of(3)));
        await().ignoreExceptions()
                .until(() ->
                        cluster.node(1, 0).propose("bank bob 1".getBytes(UTF_8)).join() != null);

        Run run = cluster.verify("--json");

        assertThat(run.exitCode()).isEqualTo(21);
        assertThat(run.states(0)).containsExactly("agrees", "agrees", "lagging");
    }

    @Test
    @Tag("soak")
    void commitsWritesDuringHashingAndReleasesTheViewsAtTheDeadline() throws Exception {
        AtomicInteger open = new AtomicInteger();
        start(id -> showing(endless(open)));
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> {
            await().until(() -> open.get() == 3);
            cluster.transfer(0, "bank bob 1");
            assertThat(open).hasValue(3);
        });

        Run run = cluster.verify("--json", "--timeout", "5s");

        assertThat(written).isCompleted();
        assertThat(run.exitCode()).isEqualTo(21);
        assertThat(run.states(0)).containsOnly("timeout");
        await().until(() -> open.get() == 0);
    }

    private static StateContents endless(AtomicInteger open) {
        return new StateContents() {
            @Override
            public void writeTo(Function<String, OutputStream> parts) throws IOException {
                open.incrementAndGet();
                OutputStream out = parts.apply("all");
                while (true) {
                    out.write(0);
                }
            }

            @Override
            public void close() {
                open.decrementAndGet();
            }
        };
    }

    private void start(IntFunction<StateMachine> machines) {
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.startNode(id, machines.apply(id)));
        cluster.transfer(0, "bank ann 5 rent");
    }

    private StateMachine sqlite(String name) {
        return new SqliteStateMachine(directory.resolve(name + ".sqlite"), new Ledger());
    }

    private StateMachine rocks(String name) {
        return new RocksStateMachine(directory.resolve(name + ".rocks"), new RocksLedger());
    }

    private static StateMachine showing(StateContents contents) {
        return new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public Optional<StateContents> captureContents() {
                return Optional.of(contents);
            }
        };
    }

    private Run underLoad(List<Integer> groups) throws IOException {
        AtomicBoolean loading = new AtomicBoolean(true);
        List<RaftNode> nodes = groups.stream().map(cluster::leader).toList();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (loading.get()) {
                IntStream.range(0, 8)
                        .mapToObj(i -> nodes.get(i % nodes.size()).propose("bank bob 1".getBytes(UTF_8)))
                        .toList()
                        .forEach(write -> write.exceptionally(election -> null).join());
            }
        });
        try {
            return cluster.verify("--json");
        } finally {
            loading.set(false);
            load.join();
        }
    }

    private void edit(String name, String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(name + ".sqlite"));
                Statement statement = db.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static void putForeignKey(Path live) throws RocksDBException {
        List<ColumnFamilyDescriptor> families = List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY),
                new ColumnFamilyDescriptor("balsa_records".getBytes(UTF_8)));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksDB db = RocksDB.open(live.toString(), families, handles)) {
            db.put("eve".getBytes(UTF_8), new byte[Long.BYTES]);
            handles.forEach(ColumnFamilyHandle::close);
        }
    }
}
