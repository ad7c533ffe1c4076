package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SimulationViewsTest: A simulation with views")
class SimulationViewsTest {

    private static final Codec<Long> LONG = Codec.int64();

    /** Adds a row for each command. */
    private static class Rows extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);
        final State<Long> last = state(0L, LONG);
        final ToLongFunction<Rows> query;
        transient long count; // equals the number of rows once a command has run

        Rows(ToLongFunction<Rows> query) {
            super(new Protocol<>(LONG, LONG, LONG, LONG));
            this.query = query;
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected Long execute(Long value) {
            rows.put(rows.size(), last.set(value));
            count = rows.size();
            return count;
        }

        @Override
        protected Long read(Long unused) {
            return query.applyAsLong(this);
        }
    }

    /** Counts its commands, and has no snapshots. */
    private static final class Counter implements StateMachine, QueryHandler {
        private final Function<Counter, QueryHandler> views;
        private final AtomicLong count = new AtomicLong();

        Counter(Function<Counter, QueryHandler> views) {
            this.views = views;
        }

        @Override
        public byte[] apply(Command command) {
            return LONG.encode(count.incrementAndGet());
        }

        @Override
        public byte[] query(byte[] query) {
            long current = count.get();
            return answer(current, current);
        }

        static byte[] answer(long one, long other) {
            return (one + " and " + other).getBytes(UTF_8);
        }

        @Override
        public Optional<QueryHandler> captureView() {
            return Optional.of(views.apply(this));
        }
    }

    /** Notes that a query has passed it. Only one that does not forward the view makes one of its own. */
    private record Wrapper(StateMachine inner, boolean forwards, Runnable onQuery)
            implements StateMachine, QueryHandler {

        @Override
        public byte[] apply(Command command) {
            return inner.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return pass((QueryHandler) inner, query);
        }

        private byte[] pass(QueryHandler next, byte[] query) {
            onQuery.run();
            return forwards ? LONG.encode(-1L) : next.query(query);
        }

        @Override
        public Optional<QueryHandler> captureView() {
            Optional<QueryHandler> captured = ((QueryHandler) inner).captureView();
            return forwards ? captured : captured.map(view -> query -> pass(view, query));
        }
    }

    /** Wrappers from the outside in: F refuses every query but forwards the view, and M passes both on. */
    private static StateMachine wrapped(String kinds, Rows rows, AtomicLong refused) {
        if (kinds.isEmpty()) {
            return rows;
        }
        boolean forwards = kinds.charAt(0) == 'F';
        return new Wrapper(
                wrapped(kinds.substring(1), rows, refused), forwards, forwards ? refused::incrementAndGet : () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"F", "MF", "FM"})
    void skipsNoWrapperThatForwardsTheView(String kinds) {
        AtomicLong refused = new AtomicLong();
        AtomicLong answered = new AtomicLong();

        withClient(() -> wrapped(kinds, new Rows(machine -> answered.incrementAndGet()), refused))
                .run()
                .assertPassed();

        assertThat(refused).hasPositiveValue();
        assertThat(answered).hasValue(0);
    }

    @Test
    void usesNoViewBehindAWrapper() {
        assertThat(failureOf(withClient(() -> wrapped("", new Rows(machine -> machine.last.get()), new AtomicLong()))))
                .contains("a concurrent query cannot read the declared state");

        withClient(() -> wrapped("MM", new Rows(machine -> machine.last.get()), new AtomicLong()))
                .run()
                .assertPassed();
    }

    private static <M extends StateMachine> Simulation<M> simulation(Supplier<M> machines) {
        return Simulation.of(machines)
                .commands(random -> LONG.encode(random.nextLong(100)))
                .servers(1)
                .seeds(1, 1);
    }

    /** The queries come from a client, so their results are compared with nothing but those on views. */
    private static <M extends StateMachine> Simulation<M> withClient(Supplier<M> machines) {
        return simulation(machines).clients(run -> {
            ClientProcess process = run.startProcess();
            for (long second = 1; second <= 10; second++) {
                byte[] query = LONG.encode(second);
                process.schedule(Duration.ofSeconds(second), () -> {
                    var _ = process.read(ReadPolicy.LOCAL, query);
                });
            }
        });
    }

    private static Simulation<Rows> withQueries(Supplier<Rows> machines) {
        return simulation(machines).queries(random -> machine -> machine.query(LONG.encode(0L)));
    }

    private static String failureOf(Simulation<?> simulation) {
        SimulationReport report = simulation.run();
        assertThat(report.failures()).extracting(SimulationFailure::kind).containsExactly(Kind.READ);
        return report.failures().get(0).message();
    }

    @Test
    void findsAQueryThatReadsAField() {
        assertThat(failureOf(withClient(() -> new Rows(machine -> machine.count))))
                .contains("on a view", "such as a field", "keep that value in a table");
    }

    @Test
    void findsTheDeclaredStateInAQueryThatTheTestCallsDirectly() {
        assertThat(failureOf(withQueries(() -> new Rows(machine -> machine.last.get()))))
                .contains("a concurrent query cannot read the declared state");
    }

    @Test
    void passesAQueryThatReadsOnlyTables() {
        withQueries(() -> new Rows(machine -> machine.rows.size())).run().assertPassed();
    }

    @Tag("long")
    @Test
    void passesAQueryThatReadsAFieldWithoutTheOptIn() {
        withClient(() -> new Rows(machine -> machine.count) {
                    @Override
                    protected boolean readsConcurrently() {
                        return false;
                    }
                })
                .run()
                .assertPassed();
    }

    @Test
    void passesAViewThatShowsALaterState() {
        withClient(() -> new Counter(machine -> machine)).run().assertPassed();
    }

    @Tag("long")
    @Test
    void findsAViewThatMixesTwoStates() {
        Function<Counter, QueryHandler> halfCaptured = machine -> {
            long captured = machine.count.get();
            return query -> Counter.answer(captured, machine.count.get());
        };

        assertThat(failureOf(withClient(() -> new Counter(halfCaptured))))
                .contains("let captureView() capture all that queries read");
    }

    @Tag("long")
    @Test
    void passesRandomQueries() {
        SplittableRandom random = new SplittableRandom(1);

        for (int oneIn : new int[] {2, 100}) {
            withClient(() -> new Rows(machine -> random.nextInt(oneIn) == 0 ? -1 : machine.rows.size()))
                    .run()
                    .assertPassed();
        }
    }

    /** The clock is so slow that many queries in a row see the same time. */
    @Test
    void passesAQueryThatReadsAClock() {
        AtomicLong ticks = new AtomicLong();

        withClient(() -> new Rows(machine -> machine.rows.size() + ticks.incrementAndGet() / 150))
                .run()
                .assertPassed();
    }
}
