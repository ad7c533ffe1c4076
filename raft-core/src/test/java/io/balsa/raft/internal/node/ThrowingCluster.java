package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.runtime.machine.NoApplication;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Three voters on virtual time that add up decimal commands. On a node with the bug, a command from 1,000 on throws after it has added
 * itself, so an incomplete undo shows in the sum.
 */
final class ThrowingCluster implements AutoCloseable {

    static final String ODD = "1000";
    static final List<Long> VOTERS = List.of(1L, 2L, 3L);

    enum Kind {
        TABLES,
        STATE,
        MUTABLE_STATE,
        TABLES_AND_CACHE,
        PLAIN,
        LARGE_AT_FIRST,
        FOR_EACH,
        BATCH,
        DATABASE,
        TIMED
    }

    final Set<Long> buggy = new HashSet<>(VOTERS);
    final Set<Long> witnesses = new HashSet<>();
    final List<Long> oddRuns = new ArrayList<>(); // the nodes that have run such a command, in order

    final SteppedCluster stepped;
    Supplier<Throwable> bug = () -> new IllegalStateException("the secret of another tenant");
    LongConsumer onRestore = _ -> {};
    long spared; // such a command that succeeds on every node
    long leader;
    long next;
    long third;

    private final Kind kind;
    private final Map<Long, SumDatabase> databases = new TreeMap<>();

    ThrowingCluster(Kind kind, long... witnessIds) {
        this.kind = kind;
        LongStream.of(witnessIds).forEach(witnesses::add);
        stepped = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                SteppedNode.config()
                        .preVote(true)
                        .forwardProposals(true)
                        .divergenceInterval(1)
                        .build(),
                parts -> SteppedNode.replacing(parts, machine(parts.self().value()), parts.options()));
        findLeader();
    }

    void findLeader() {
        advance(5);
        leader = stepped.awaitLeader();
        next = leader % 3 + 1;
        third = next % 3 + 1;
    }

    RaftNode node(long id) {
        return stepped.node(id);
    }

    void advance(int seconds) {
        stepped.advance(Duration.ofSeconds(seconds));
    }

    /** Proposes the commands as one batch, and lets five seconds pass. */
    List<CompletableFuture<Applied>> proposeAll(String... commands) {
        List<CompletableFuture<Applied>> writes = Arrays.stream(commands)
                .map(command -> node(leader).propose(bytes(command)))
                .toList();
        advance(5);
        return writes;
    }

    CompletableFuture<Applied> propose(String command) {
        return proposeAll(command).getFirst();
    }

    /** Restarts the node as after a crash. */
    void restart(long id) {
        stepped.server(id).node.halt(Optional.empty());
        stepped.stop(id);
        stepped.start(id);
    }

    void restartAll() {
        VOTERS.forEach(id -> stepped.server(id).node.halt(Optional.empty()));
        VOTERS.forEach(stepped::stop);
        VOTERS.forEach(stepped::start);
        findLeader();
    }

    void fix(long id) {
        buggy.remove(id);
        restart(id);
        findLeader();
    }

    CompletableFuture<String> read(long id) {
        return node(id).query(ReadPolicy.LINEARIZABLE, bytes("sum")).thenApply(sum -> new String(sum, UTF_8));
    }

    SkipOutcome skip(long index, boolean isForced) {
        CompletableFuture<SkipOutcome> outcome = NodeAccess.of(node(leader)).skip(index, isForced);
        advance(5);
        assertThat(outcome).isDone();
        return outcome.join();
    }

    List<RaftHealth.Kind> problems(long id) {
        return node(id).health().problems().stream()
                .map(RaftHealth.Problem::kind)
                .toList();
    }

    void assertSum(long sum, List<Long> ids) {
        List<CompletableFuture<String>> reads = ids.stream().map(this::read).toList();
        advance(2);
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(Long.toString(sum)));
    }

    void assertHealthyWith(long sum) {
        assertSum(sum, VOTERS);
        VOTERS.forEach(id -> assertThat(node(id).health().problems()).isEmpty());
        stepped.assertNothingWaits();
    }

    static CommandFailedException failureOf(CompletableFuture<?> write) {
        SteppedNode.assertRefused(write, ProposalRefusedException.Reason.INVALID);
        return (CommandFailedException) write.exceptionNow().getCause();
    }

    @Override
    public void close() {
        stepped.close();
    }

    // --- the state machines ---

    private void afterWrite(long id, long amount) {
        if (amount >= 1000) {
            oddRuns.add(id);
            if (buggy.contains(id) && amount != spared) {
                ThrowingCluster.<RuntimeException>raise(bug.get());
            }
        }
    }

    @SuppressWarnings("unchecked") // as another JVM language throws a checked exception
    private static <T extends Throwable> void raise(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private StateMachine machine(long id) {
        if (witnesses.contains(id)) {
            return new NoApplication();
        }
        return switch (kind) {
            case TABLES -> new Tables(id);
            case TABLES_AND_CACHE -> new Cached(id);
            case STATE -> new Declared(id);
            case MUTABLE_STATE -> new InPlace(id);
            case PLAIN, LARGE_AT_FIRST -> new Plain(id);
            case FOR_EACH -> new ForEach(id);
            case BATCH -> new Batch(id);
            case DATABASE -> databases.computeIfAbsent(id, Database::new);
            case TIMED -> new Timed(id);
        };
    }

    private static long amountOf(Command command) {
        return Long.parseLong(new String(command.data(), UTF_8));
    }

    private static final Protocol<String, String, String, String> TEXT =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());

    private abstract class Typed extends TypedStateMachine<String, String, String, String> {
        private final long id;

        Typed(long id) {
            super(TEXT);
            this.id = id;
        }

        abstract void add(long amount);

        @Override
        protected String execute(String command) {
            add(Long.parseLong(command));
            afterWrite(id, Long.parseLong(command));
            return read("sum");
        }
    }

    private final class Tables extends Typed {
        private final StateTable<String, Long> rows = declareTable("rows", Codec.utf8(), Codec.int64());

        Tables(long id) {
            super(id);
        }

        @Override
        void add(long amount) {
            rows.put("sum", rows.get("sum").orElse(0L) + amount);
        }

        @Override
        protected String read(String query) {
            return rows.get("sum").orElse(0L).toString();
        }
    }

    private final class Cached extends Typed {
        private final StateTable<String, Long> rows = declareTable("rows", Codec.utf8(), Codec.int64());
        private transient long sum;

        Cached(long id) {
            super(id);
        }

        @Override
        void add(long amount) {
            sum += amount;
            rows.put("sum", sum);
        }

        @Override
        protected String read(String query) {
            return Long.toString(sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            sum = rows.get("sum").orElse(0L);
        }
    }

    private final class Declared extends Typed {
        private final State<Long> sum = state(0L, Codec.int64());

        Declared(long id) {
            super(id);
        }

        @Override
        void add(long amount) {
            var _ = sum.set(sum.get() + amount);
        }

        @Override
        protected String read(String query) {
            return sum.get().toString();
        }
    }

    private final class InPlace extends Typed {
        private final State<long[]> sum = state(new long[1], Codec.of(value -> bytes(Long.toString(value[0])), text ->
                new long[] {Long.parseLong(new String(text, UTF_8))}));

        InPlace(long id) {
            super(id);
        }

        @Override
        void add(long amount) {
            sum.get()[0] += amount;
        }

        @Override
        protected String read(String query) {
            return Long.toString(sum.get()[0]);
        }
    }

    private class Plain implements StateMachine, QueryHandler {
        final long id;
        long sum;

        Plain(long id) {
            this.id = id;
        }

        @Override
        public byte[] apply(Command command) {
            sum += amountOf(command);
            afterWrite(id, amountOf(command));
            return amountOf(command) == 0 ? null : bytes(Long.toString(sum));
        }

        @Override
        public byte[] query(byte[] query) {
            return bytes(Long.toString(sum));
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            byte[] captured = bytes(Long.toString(sum));
            return Optional.of(out -> {
                out.write(captured);
                out.write(bytes(" ".repeat(kind == Kind.LARGE_AT_FIRST ? 5000 : 0)));
            });
        }

        @Override
        public void restore(InputStream in) throws IOException {
            onRestore.accept(id);
            sum = Long.parseLong(new String(in.readAllBytes(), UTF_8).strip());
        }
    }

    private final class ForEach extends Plain implements BatchStateMachine {
        ForEach(long id) {
            super(id);
        }
    }

    private final class Batch extends Plain implements BatchStateMachine {
        Batch(long id) {
            super(id);
        }

        @Override
        public List<byte[]> applyAll(List<Command> commands) {
            return commands.stream().map(this::apply).toList();
        }
    }

    private final class Database extends SumDatabase {
        private final long id;

        Database(long id) {
            this.id = id;
        }

        @Override
        public byte[] apply(Command command) {
            byte[] result = super.apply(command);
            afterWrite(id, amountOf(command));
            return result;
        }
    }

    /** While the sum ends in 7, a timer is due at one second of log time, and adds the odd amount. */
    private final class Timed extends Plain implements TimedStateMachine {
        Timed(long id) {
            super(id);
        }

        @Override
        public long nextDeadline() {
            return sum % 10 == 7 && sum < 1000 ? 1000 : NO_DEADLINE;
        }

        @Override
        public void advance(long now) {
            if (nextDeadline() <= now) {
                sum += 1000;
                afterWrite(id, 1000);
            }
        }
    }
}
