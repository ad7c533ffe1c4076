package io.balsa.raft.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Divergence;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.state.RollingHash;
import io.balsa.raft.internal.runtime.state.SplitHash;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("WriteComparisonTest: The comparison of writes")
class WriteComparisonTest {

    private static final Duration LONG = Duration.ofSeconds(6);
    private static final List<Long> ALL = List.of(1L, 2L, 3L);
    private static final Codec<String> TEXT = Codec.utf8();

    /**
     * Runs scripts of steps such as {@code a=1} and {@code -a}. A script {@code X | Y} runs {@code Y} on node 3, and {@code X} on the
     * others. In a value, {@code $} is the node's id.
     */
    private static class Rows extends TimedTypedStateMachine<String, String, String, String> {
        final StateTable<String, String> rows = declareTable("rows", TEXT, TEXT);
        private final StateTable<String, String> other = declareTable("other", TEXT, TEXT);
        private final StateTable<BigInteger, String> numbers =
                declareTable("numbers", Codec.of(BigInteger::toByteArray, BigInteger::new), TEXT);
        private final long id;

        Rows(long id) {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
            this.id = id;
        }

        @Override
        protected String execute(String command) {
            if (command.startsWith("later ") || command.startsWith("level ")) {
                other.put(command.substring(0, 5), command.substring(6));
                return "";
            }
            String[] scripts = command.split(" \\| ", -1);
            String result = "";
            for (String step : scripts[id == 3 ? scripts.length - 1 : 0].split(" ", -1)) {
                String[] parts = step.replace("$", "" + id).split("=", -1);
                if (step.equals("fail")) {
                    throw new CommandFailedException(1, "refused", null);
                } else if (step.startsWith("-")) {
                    rows.remove(step.substring(1));
                } else if (step.startsWith("#")) {
                    numbers.put(new BigInteger(parts[0].substring(1)), parts[1]);
                } else if (step.startsWith("other.")) {
                    other.put(parts[0].substring(6), parts[1]);
                } else if (parts.length == 2) {
                    rows.put(parts[0], parts[1]);
                } else {
                    result = parts[0];
                }
            }
            return result;
        }

        @Override
        public long nextDeadline() {
            return other.contains("later") ? 1 : NO_DEADLINE;
        }

        @Override
        protected void expire() {
            var _ = execute(other.get("later").orElseThrow());
            other.remove("later");
        }

        @Override
        public void levelChanged(int from, int to) {
            other.get("level").ifPresent(this::execute);
        }

        @Override
        protected boolean wantsFullTrial() {
            return true;
        }

        @Override
        protected String read(String key) {
            return rows.get(key).orElse("");
        }
    }

    private static class Batches extends Rows implements BatchStateMachine {
        Batches(long id) {
            super(id);
        }
    }

    private final Map<Long, Integer> versions = new HashMap<>();
    private LongFunction<Rows> builds = Rows::new;

    @AutoClose
    private SteppedCluster cluster;

    private void start() {
        start(SupportedLevels.DEFAULT.maxLibrary());
    }

    private void start(int level) {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                config(0),
                new SupportedLevels(level, 1, 2),
                parts -> new NodeParts(
                        "writes",
                        parts.self(),
                        SteppedNode.voters(1, 2, 3),
                        builds.apply(parts.self().value()),
                        parts.storage(),
                        parts.transport(),
                        config(versions.getOrDefault(parts.self().value(), 0)),
                        Runnable::run,
                        new EventEmitter(parts.self()),
                        NodeParts.Options.DEFAULT));
        cluster.awaitLeader();
        cluster.advance(LONG);
    }

    private static RaftConfig config(int version) {
        return RaftConfig.builder()
                .divergenceInterval(8)
                .resultsVersion(version)
                .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                .build();
    }

    private RaftNode leader() {
        return cluster.node(cluster.awaitLeader());
    }

    /** Returns the index of the first command. */
    private long run(String... commands) {
        RaftNode leader = leader();
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        Stream.of(commands).forEach(command -> results.add(leader.propose(command.getBytes(UTF_8))));
        cluster.advance(LONG);
        assertThat(results).allMatch(CompletableFuture::isDone);
        return results.get(0).join().index();
    }

    private void done(CompletableFuture<?> future) {
        cluster.advance(LONG);
        assertThat(future).isCompleted();
    }

    private void snapshotAndRestart(long id) {
        done(cluster.node(id).snapshots().trigger());
        cluster.stop(id);
        cluster.start(id);
        cluster.advance(LONG);
    }

    private void assertHealthy() {
        ALL.forEach(id -> assertThat(cluster.node(id).health().problems()).isEmpty());
    }

    private void assertReported(long index) {
        for (long id : ALL) {
            RaftNode node = cluster.node(id);
            assertThat(node.health().problems()).singleElement().satisfies(problem -> {
                assertThat(problem.kind()).isEqualTo(Kind.REPLICAS_DIFFER);
                assertThat(problem.sentence()).contains("wrote different data from index " + index + " on");
            });
            assertThat(node.metrics().firstDifferingIndex()).isEqualTo(index);
            assertThat(node.health().ready()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=$",
                "a=1 | a=2",
                "a=1 | b=1",
                "a=1 | ",
                "a=1 | other.a=1",
                "#1=x | #2=x",
                "-old | ",
                "-old | old=",
                "a=1 a=2 | a=2 a=1",
                "a=1 b=2 | a=2 b=1",
                "old=1 -old | ",
                "a={\"x\":1,\"y\":null} | a={\"x\":1,\"y\":2}"
            })
    @DisplayName("names the command on every node, and keeps all of them ready")
    @Tag("long")
    void reported(String command) {
        start();

        long index = run("old=0", command, "z=1") + 1;

        assertReported(index);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=1 b=2 -old #1=x | #1=x -old b=2 a=1",
                "sum=1 sum=3 | sum=2 sum=3",
                "-old at1=x -at1 at3=x | -old at2=x -at2 at3=x",
                "-absent | ",
                "a=$ -old fail",
                "a={\"x\":1} | a={\"x\":1,\"added\":null}"
            })
    @DisplayName("reports nothing if the replicas end with the same data")
    void harmless(String command) {
        start();

        run("old=0", command, "z=1");

        assertHealthy();
    }

    @Test
    @DisplayName("finds the index under load, and appends one entry while the writes keep differing")
    void load() {
        start();

        long first = run(Stream.iterate(0, i -> i + 1)
                .limit(30)
                .map(i -> i < 10 ? "a=1" : "a=$")
                .toArray(String[]::new));
        long last = run("a=$");

        assertReported(first + 10);
        assertThat(leader().status().lastIndex()).isEqualTo(last);
    }

    @Test
    @DisplayName("covers expire")
    void expire() {
        start();

        run("later a=1 | a=2");

        assertReported(leader().status().lastIndex() - 1);
    }

    @Test
    @DisplayName("covers levelChanged")
    void levelChanged() {
        start();
        run("level a=1 | a=2");

        done(leader().features().activate(new Levels(7, 2)));

        assertReported(leader().status().lastIndex() - 2); // its confirmation and the report follow
    }

    @Test
    @DisplayName("leaves out the leader's trial, a restore's writes and an unused table")
    void localWrites() {
        start();
        run("level a=1");
        done(leader().features().activate(new Levels(7, 2)));
        builds = id -> new Rows(id) {
            private final StateTable<String, String> added = declareTable("added", TEXT, TEXT);

            @Override
            public void restore(InputStream in) throws IOException {
                super.restore(in);
                rows.put("a", read("a"));
            }

            @Override
            protected String execute(String command) {
                added.remove("a");
                return super.execute(command);
            }
        };

        snapshotAndRestart(3);
        run("b=1");

        assertHealthy();
    }

    @Test
    @DisplayName("keeps its report through snapshots and restarts, until it is accepted")
    @Tag("long")
    void accepted() {
        start();
        long index = run("a=$");
        ALL.forEach(this::snapshotAndRestart);
        assertReported(index);

        done(leader().features().acceptDivergence());

        ALL.forEach(this::snapshotAndRestart);
        assertHealthy();
        assertReported(run("b=1 | b=2"));
    }

    @Test
    @DisplayName("ends its report when the differing state is replaced")
    void replaced() {
        start();
        assertReported(run("a=1 | a=2"));
        builds = id -> new Rows(1);

        cluster.stop(3);
        cluster.start(3);
        cluster.advance(LONG.multipliedBy(2));

        assertHealthy();
    }

    @Test
    @DisplayName("is not ended by a restart of the hashes")
    void outlastsRestart() {
        start();
        long index = run("a=$");

        for (long id : ALL) {
            versions.put(id, 1);
            snapshotAndRestart(id);
        }
        run("b=1");

        assertReported(index);
    }

    @Test
    @DisplayName("pauses for a new results version, and resumes")
    void resultsVersion() {
        start();

        for (long id : ALL) {
            versions.put(id, 1);
            snapshotAndRestart(id);
            run(id == 2 ? "a=1 | a=old" : "a=1");
        }

        assertHealthy();
        assertReported(run("b=1 | b=2"));
    }

    @Test
    @DisplayName("leaves the quarantine for a later result, with that result's index")
    void laterResult() {
        start();

        long index = run("a=1 | a=2", "right | wrong") + 1;

        assertThat(cluster.node(3).divergences())
                .extracting(Divergence::firstIndex)
                .containsExactly(index);
    }

    @Test
    @DisplayName("names the command inside a batch, whose bounds do not matter")
    void batches() {
        builds = id -> id == 1 ? new Rows(id) : new Batches(id);
        start();
        run("a=1", "a=2", "b=$ fail", "-a");
        assertHealthy();

        assertReported(run("a=1", "a=2 | a=3", "a=4") + 1);
    }

    @Test
    @DisplayName("leaves out a replica whose batches write outside forEach")
    void unattributedBatches() {
        builds = id -> id != 2
                ? new Rows(id)
                : new Batches(id) {
                    @Override
                    public List<byte[]> applyAll(List<Command> commands) {
                        return commands.stream().map(this::apply).toList();
                    }
                };
        start();
        run("a=1", "a=2", "a=3");
        snapshotAndRestart(2);
        run("a=4");
        assertHealthy();

        assertReported(run("a=1 | a=2"));
    }

    @Test
    @DisplayName("begins at the activation of level 7")
    void activation() {
        start(6);
        run("a=$");
        cluster.levels = new SupportedLevels(7, 1, 2);
        ALL.forEach(this::snapshotAndRestart);
        run("b=$");

        done(leader().features().activate(new Levels(7, 1)));

        assertHealthy();
        assertReported(run("c=$"));
    }

    @Test
    @DisplayName("has a hash that never changes")
    void pinned() {
        Rows machine = new Rows(1);
        machine.rows.put("old", "");

        long written = ChangeScope.withoutNode(() -> {
            ChangeScope.current().setWritesCompared(true);
            var _ = machine.execute("some-key=a-longer-value #7=x other.b={\"x\":null} -old");
            return ChangeScope.current().takeWrites();
        });

        assertThat(Long.toHexString(SplitHash.next(RollingHash.START, 5, -77, written)))
                .isEqualTo("29d3945bdc64b243");
    }
}
