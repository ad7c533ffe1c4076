package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.Levels;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.transport.LocalNetwork;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Records what each call of a state machine learns from its thread. Stored bytes depend on the contexts of the calls that apply an entry, so
 * a change to one of those rows changes how old logs replay.
 */
@Tag("long")
final class CallContextsTest {

    // The columns: the call, what codecs take it for, the application level, the value format, and whether a change is
    // open.
    // GROUP is the group's format at its library level. LEVEL is the stable format at that level, and LATEST at the
    // latest level.
    private static final String EVERYWHERE = """
            validate       | other   | none | LEVEL  | closed
            applyAll       | entry   | 2    | GROUP  | open
            apply          | entry   | 2    | GROUP  | open
            levelChanged   | entry   | 2    | GROUP  | open
            nextDeadline   | entry   | 2    | GROUP  | open
            read           | other   | 2    | GROUP  | closed
            query          | other   | 2    | GROUP  | closed
            captureView    | other   | 2    | GROUP  | closed
            view           | other   | 2    | GROUP  | closed
            verify         | other   | 2    | GROUP  | closed
            snapshot       | capture | 2    | GROUP  | closed
            writeTo        | write   | 2    | GROUP  | closed
            closeWriter    | other   | none | LATEST | closed
            capture        | capture | 2    | GROUP  | closed
            files          | write   | 2    | GROUP  | closed
            openFile       | write   | 2    | GROUP  | closed
            restore        | restore | 2    | GROUP  | open
            """;

    private static final String WITH_LOG_TIME = """
            advance        | entry   | 2    | GROUP  | open
            """;

    private static final String OF_A_DATABASE = """
            open           | other   | none | LATEST | closed
            clear          | other   | 1    | LATEST | closed
            commit         | other   | 2    | LATEST | closed
            levelTrial     | other   | 1    | GROUP  | closed
            trial          | entry   | 2    | GROUP  | closed
            close          | other   | none | LATEST | closed
            """;

    private static final String OF_A_NEW_DATABASE = """
            bootstrapped   | entry   | 1    | LEVEL  | closed
            """;

    /** These calls happen only while the group reaches its levels. */
    private static final String EARLY_CALLS = "(clear|bootstrapped|levelTrial|trial|levelChanged) .*";

    enum Home {
        NODE,
        HOST,
        DATABASE
    }

    private final MemoryStorage storage = new MemoryStorage();
    private final MemoryHostStorage hostStorage = new MemoryHostStorage();
    private final Set<String> seen = new ConcurrentSkipListSet<>();
    private Runnable closeRunning = () -> {};
    private volatile boolean takesFileSets;
    private volatile boolean hasViews;
    private volatile long deadline = TimedStateMachine.NO_DEADLINE;

    /** A group that starts at library level 2 keeps the original format. */
    static Stream<Arguments> groups() {
        return Arrays.stream(Home.values())
                .flatMap(home -> Stream.of(
                        Arguments.of(home, 2, 2),
                        Arguments.of(home, 2, 5),
                        Arguments.of(home, 5, 5),
                        Arguments.of(home, 2, 6),
                        Arguments.of(home, 6, 6)));
    }

    @AfterEach
    void stop() {
        closeRunning.run();
    }

    @ParameterizedTest(name = "{0} from level {1} at level {2}")
    @MethodSource("groups")
    void everyCallSeesItsContext(Home home, int firstLevel, int level) throws Exception {
        get(restart(home, firstLevel).propose(bytes("first")));
        RaftNode node = restart(home, level);
        get(node.features().activate(new Levels(level, 1)));
        get(node.features().activate(new Levels(level, 2)));
        get(node.barrier());
        seen.removeIf(call -> !call.matches(EARLY_CALLS));

        applyAndRead(node, level);
        get(node.snapshots().trigger());
        takesFileSets = true;
        get(node.propose(bytes("between snapshots")));
        get(node.snapshots().trigger());
        var _ = restart(home, level);

        String table = EVERYWHERE
                + (level > 2 ? WITH_LOG_TIME : "")
                + (home == Home.DATABASE ? OF_A_DATABASE : "")
                + (home == Home.DATABASE && firstLevel > 2 ? OF_A_NEW_DATABASE : "");
        assertThat(seen)
                .containsExactlyInAnyOrderElementsOf(table.replaceAll(" +", " ")
                        .replace("entry", "entry at level " + level)
                        .replace("GROUP", (firstLevel == 2 ? "ORIGINAL" : "STABLE") + " at level " + level)
                        .replace("LEVEL", "STABLE at level " + level)
                        .replace("LATEST", "STABLE at level " + Levels.LATEST_LIBRARY)
                        .lines()
                        .distinct()
                        .toList());
    }

    private void applyAndRead(RaftNode node, int level) throws Exception {
        if (level > 2) {
            deadline = 1;
            get(node.propose(bytes("timer")));
            await().pollInterval(Duration.ofMillis(2)).until(() -> deadline == TimedStateMachine.NO_DEADLINE);
        }
        get(node.read(ReadPolicy.LINEARIZABLE, () -> see("read")));
        get(node.query(ReadPolicy.LINEARIZABLE, 0, bytes("query")));
        get(node.awaitChange(bytes("watch"), bytes("outdated"), Duration.ofMinutes(1)));
        hasViews = true;
        long index = get(node.propose(bytes("command"))).index();
        get(node.query(ReadPolicy.LINEARIZABLE, 0, bytes("query")));
        get(node.captureContents(index)).close();
    }

    private byte[] see(String call) {
        String change = ChangeScope.current() == null ? "closed" : "open";
        seen.add(String.join(
                " | ", call, role(), applicationLevel(), Call.current().format().toString(), change));
        return new byte[1];
    }

    private static String role() {
        Call call = Call.current();
        return switch (call.kind()) {
            case COMMAND, TIME, LEVEL_CHANGE, DEADLINE -> "entry at level " + call.entryLevel();
            case CAPTURE -> "capture";
            case WRITE -> "write";
            case RESTORE -> "restore";
            case QUERY, VALIDATION, OTHER, INDEX_KEY -> "other";
        };
    }

    private static String applicationLevel() {
        try {
            return Integer.toString(ApplicationLevel.current());
        } catch (IllegalStateException e) {
            return "none";
        }
    }

    /** Replaces the running node with one that supports no higher library level, and has an empty state machine. */
    private RaftNode restart(Home home, int maxLibrary) throws Exception {
        closeRunning.run();
        SupportedLevels levels = new SupportedLevels(maxLibrary, 1, 2);
        RaftNode node = home == Home.HOST
                ? startHosted(levels)
                : start(home == Home.DATABASE ? new RecordingDatabase() : new Recording(), levels);
        get(node.awaitLeader());
        get(node.barrier());
        return node;
    }

    private RaftNode start(StateMachine machine, SupportedLevels levels) {
        RaftConfig config = RaftConfig.defaults();
        NodeParts parts =
                SteppedNode.parts(SteppedNode.voters(1), machine, storage, new LocalNetwork(1).transport(), config);
        RaftNode node =
                new NodeRuntime(parts, NodeEnvironment.production(SteppedNode.ONE, config.idleStrategy()), levels);
        closeRunning = node::close;
        node.start();
        return node;
    }

    private RaftNode startHosted(SupportedLevels levels) throws Exception {
        RaftHost host = RaftHost.builder()
                .cluster("test")
                .id(1)
                .storage(hostStorage)
                .transport(new LocalNetwork(1).transport())
                .groups((group, replica) -> limit(replica.stateMachine(new Recording()), levels))
                .build();
        closeRunning = host::close;
        host.start();
        return host.groups().contains(7) ? host.group(7) : get(host.create(7, List.of(Member.of(1, "local:1"))));
    }

    /** The builder has no setting for the library level. */
    private static void limit(RaftNode.Builder replica, SupportedLevels levels) {
        try {
            Field field = RaftNode.Builder.class.getDeclaredField("spec");
            field.setAccessible(true);
            ((NodeSpec) field.get(replica)).levels = levels;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the builder keeps its levels elsewhere", e);
        }
    }

    private class Recording
            implements BatchStateMachine, TimedStateMachine, FileSnapshots, QueryHandler, CommandValidator {

        @Override
        public void validate(ByteBuffer command) {
            see("validate");
        }

        @Override
        public List<byte[]> applyAll(List<Command> commands) {
            see("applyAll");
            return BatchStateMachine.super.applyAll(commands);
        }

        @Override
        public byte[] apply(Command command) {
            return see("apply");
        }

        @Override
        public void levelChanged(int from, int to) {
            see("levelChanged");
        }

        @Override
        public long nextDeadline() {
            see("nextDeadline");
            return deadline;
        }

        @Override
        public void advance(long now) {
            see("advance");
            deadline = NO_DEADLINE;
        }

        @Override
        public byte[] query(byte[] query) {
            return see("query");
        }

        @Override
        public Optional<QueryHandler> captureView() {
            see("captureView");
            return hasViews ? Optional.of(query -> see("view")) : Optional.empty();
        }

        @Override
        public Optional<StateContents> captureContents() {
            see("verify");
            return Optional.of(parts -> {});
        }

        @Override
        public boolean capturesFiles() {
            return takesFileSets;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            see("snapshot");
            return Optional.of(new SnapshotWriter() {
                @Override
                public void writeTo(OutputStream out) {
                    see("writeTo");
                }

                @Override
                public void close() {
                    see("closeWriter");
                }
            });
        }

        @Override
        public FileCapture capture() {
            see("capture");
            return new FileCapture() {
                @Override
                public List<SnapshotFile> files() {
                    see("files");
                    return List.of(SnapshotFile.copied("state", () -> new ByteArrayInputStream(see("openFile"))));
                }

                @Override
                public void close() {
                    see("closeWriter");
                }
            };
        }

        @Override
        public void restore(SnapshotFiles files) {
            see("restore");
        }
    }

    /** Stores nothing, so every start rebuilds it. */
    private final class RecordingDatabase extends Recording implements DurableStateMachine {

        @Override
        public void open(RecordSink stored) {
            see("open");
        }

        @Override
        public void clear() {
            see("clear");
        }

        @Override
        public void bootstrapped(long seed) {
            see("bootstrapped");
        }

        @Override
        public void commit(RecordChanges changes) {
            see("commit");
        }

        @Override
        public Optional<Runnable> levelTrial(int from, int to) {
            see("levelTrial");
            return Optional.of(() -> see("trial"));
        }

        @Override
        public void close() {
            see("close");
        }
    }
}
