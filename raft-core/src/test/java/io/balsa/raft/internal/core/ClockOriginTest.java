package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.RequestVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link System#nanoTime} has an arbitrary origin, but the clocks of the testkit's simulations stay near zero. */
class ClockOriginTest {

    @ParameterizedTest
    @ValueSource(
            longs = {
                Long.MIN_VALUE,
                -(1L << 62),
                -2 * Setup.ELECTION_TIMEOUT,
                1L << 62,
                Long.MAX_VALUE - 2 * Setup.ELECTION_TIMEOUT
            })
    void timersDoNotDependOnTheOrigin(long origin) {
        assertThat(eventsFrom(origin)).isEqualTo(eventsFrom(0));
    }

    /** A server is elected, starts a transfer that its silent followers ignore, steps down and campaigns again. */
    private static List<String> eventsFrom(long origin) {
        TestServer server = Setup.cluster(3).withoutPreVote().server(1);
        server.setClock(origin);
        server.restartWithSeed(1);
        server.advanceToDeadline();
        server.sync();
        server.takeSent(RequestVote.class).forEach(request -> Setup.grant(server, request));
        server.sync();
        Setup.acknowledgeAll(server);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
        server.handle(new Input.TransferRequested(1, Optional.empty()));

        List<String> events = new ArrayList<>();
        for (int timer = 0; timer < 20; timer++) {
            server.advanceToDeadline();
            server.sync();
            String when = (server.nowNanos() - origin) + " ns: ";
            server.takeSent().forEach(message -> events.add(when + GoldenText.of(message)));
            server.takeCoreEvents().forEach(notice -> events.add(when + GoldenText.of(notice)));
        }
        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
        return events;
    }
}
