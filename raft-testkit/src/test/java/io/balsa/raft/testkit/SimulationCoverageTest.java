package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("SimulationCoverageTest: A simulation of a box office")
class SimulationCoverageTest {

    private static final Codec<String> TEXT = Codec.utf8();

    /** Sells each seat once. A seat whose name begins with a digit needs that application level. */
    private static class BoxOffice extends TypedStateMachine<String, String, String, String> {
        final StateTable<String, String> sold = declareTable("sold", TEXT, TEXT);

        BoxOffice() {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
        }

        @Override
        protected void check(String seat) {
            if (Character.isDigit(seat.charAt(0))) {
                ApplicationLevel.require(seat.charAt(0) - '0');
            }
        }

        @Override
        protected String execute(String seat) {
            if (!sold.put(seat, "level " + ApplicationLevel.current())) {
                throw new CommandFailedException(1, "taken", null);
            }
            return "yours";
        }

        @Override
        protected String read(String seat) {
            return sold.get(seat).orElse("free");
        }
    }

    private static Simulation<BoxOffice> selling(Supplier<BoxOffice> machines, String... seats) {
        return Simulation.of(machines)
                .commands(random -> seats[random.nextInt(seats.length)].getBytes(UTF_8))
                .seeds(1, 1);
    }

    private static Simulation<BoxOffice> selling(String... seats) {
        return selling(BoxOffice::new, seats);
    }

    private static SimulationFailure failureOf(Simulation<BoxOffice> simulation) {
        SimulationReport report = simulation.run();
        assertThat(report.failures()).hasSize(1);
        return report.failures().get(0);
    }

    @Test
    @Tag("long")
    void passesAlthoughItSellsOut() {
        SimulationReport report = selling("a", "b").seeds(1, 2).run();

        report.assertPassed();
        assertThat(report.totals().acknowledged()).isBetween(1L, 4L);
    }

    @Test
    @Tag("long")
    void blamesTheCommandsIfNoneSucceeds() {
        SimulationFailure failure = failureOf(selling(
                () -> new BoxOffice() {
                    @Override
                    protected String execute(String seat) {
                        throw new CommandFailedException(7, "closed", null);
                    }
                },
                "a"));

        assertThat(failure.kind()).isEqualTo(Kind.OPTION);
        assertThat(failure.message()).contains("failed all", "failed with code 7");
    }

    @Test
    @Tag("long")
    void runsAtTheHighestLevelThatACommandRequires() {
        Simulation<BoxOffice> simulation = selling("a", "2a", "3a");

        simulation
                .invariant(office -> office.sold.range().stream()
                        .allMatch(row -> row.getValue().equals("level 3")))
                .run()
                .assertPassed();
        assertThat(failureOf(simulation.invariant(office -> !office.sold.contains("3a")))
                        .command())
                .contains("'3a'");
    }

    @Test
    @Tag("long")
    void keepsThatLevelThroughRestores() {
        Simulation.of(Tickets.Second::new)
                .commands(Tickets::command)
                .seeds(1, 2)
                .run()
                .assertPassed();
    }

    @Test
    @Tag("long")
    void runsAtANamedLevelThatNoCommandRequires() {
        SimulationFailure failure = failureOf(selling("a")
                .applicationLevel(4)
                .invariant(office -> !office.read("a").equals("level 4")));

        assertThat(failure.kind()).isEqualTo(Kind.INVARIANT);
        assertThat(failure.toRepeat()).contains(".applicationLevel(4)");
    }

    @Test
    @Tag("long")
    void namesTheInvariantThatThrowsAndKeepsItsException() {
        AssertionError thrown = new AssertionError("overbooked");

        SimulationFailure failure =
                failureOf(selling("a", "b").invariant(office -> true).invariant(office -> {
                    if (office.sold.size() == 2) {
                        throw thrown;
                    }
                    return true;
                }));

        assertThat(failure.message()).startsWith("invariant 2 threw").contains("after index");
        assertThat(failure.cause()).containsSame(thrown);
    }

    @Test
    @Tag("long")
    void runsNoStateMachineOnItsWitness() {
        Simulation<BoxOffice> simulation = selling("a", "b", "2c").servers(3).witness();

        simulation.seeds(1, 2).run().assertPassed();
        assertThat(simulation
                        .trace(1)
                        .lines()
                        .filter(line -> line.contains(" applies "))
                        .map(line -> line.replaceAll(".*?server (\\d).*", "$1"))
                        .distinct())
                .hasSize(2);
    }

    @Test
    void refusesAWitnessAmongTwoServers() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> selling("a").witness().servers(2));
    }
}
