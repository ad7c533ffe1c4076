package io.balsa.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.server.Bank.Add;
import io.balsa.raft.server.Bank.Balance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class PermitTest {

    private final Path folder;
    private RaftServer server;
    private RaftNode node;
    private RaftClient ada;
    private RaftClient bob;

    PermitTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private void start(Consumer<RaftServer> rights) throws IOException {
        server = OneServer.withTokens(folder);
        rights.accept(server);
        node = server.start(new Bank());
        ada = OneServer.client("ada", server.uri().toString());
        bob = OneServer.client("bob", server.uri().toString());
    }

    @AfterEach
    void stop() {
        ada.close();
        bob.close();
        server.close();
    }

    @Test
    void forbiddenRequestsNeverReachTheNode() throws Exception {
        AtomicInteger proposed = new AtomicInteger();
        start(each -> {
            Bank.permit(each);
            each.node().validator(_ -> proposed.incrementAndGet());
        });
        var bank = bob.typed(Bank.PROTOCOL);
        assertThat(bank.call(new Add("bob", 5))).isEqualTo(5);
        int before = proposed.get();

        assertForbidden(() -> bank.call(new Add("ada", 5)));
        assertForbidden(() -> bank.call(new Add(null, 5)));
        assertForbidden(() -> bank.ask(new Balance("ada")));
        assertForbidden(() -> bank.ask(new Balance("ada"), _ -> true));
        byte[] watched = Bank.PROTOCOL.queries().encode(new Balance("ada"));
        assertThatThrownBy(bob.group(0).awaitChange(watched, new byte[0], Duration.ofMinutes(1))::join)
                .hasCauseInstanceOf(RequestRejectedException.class);
        assertThatThrownBy(bob.group(0).propose(new byte[] {1})::join)
                .hasCauseInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("cannot decode");

        assertThat(proposed).hasValue(before);
        assertThat(bank.ask(new Balance("bob"))).isEqualTo(5);
    }

    @Test
    void sessionServesOnlyItsOwnerAlsoAfterARestart() throws Exception {
        start(Bank::permit);
        RaftSession own = RaftSession.open(ada.group(0).sessions()).join();
        own.propose(add("ada")).join();
        node.snapshots().trigger().join();
        stop();
        start(Bank::permit);

        assertCannotUse(bob, own.id());

        own.moveTo(ada.group(0).sessions());
        assertThat(Bank.PROTOCOL.results().decode(own.propose(add("ada")).join().result()))
                .isEqualTo(2);
    }

    @Test
    void serversOwnSessionServesNoCaller() throws Exception {
        start(Bank::permit);
        Bank.PROTOCOL.retryingClient(node).call(new Add("ada", 1));
        long own = RaftSession.open(bob.group(0).sessions()).join().id();

        for (long back = 1; back <= node.status().lastIndex(); back++) {
            assertCannotUse(bob, own - back); // ids count the entries
        }
    }

    @Test
    void sessionFromBeforePermitStaysUsable() throws Exception {
        start(_ -> {});
        RaftSession old = RaftSession.open(ada.group(0).sessions()).join();
        stop();
        start(Bank::permit);

        old.moveTo(ada.group(0).sessions());

        assertThat(Bank.PROTOCOL.results().decode(old.propose(add("ada")).join().result()))
                .isEqualTo(1);
    }

    @Test
    @Tag("long")
    void retryThatIsForbiddenAfterAnAttemptHasAnUnknownOutcome() throws Exception {
        int port = Ports.free(1).getFirst();
        AtomicInteger attempts = new AtomicInteger();
        try (Link link = new Link(port, () -> false)) {
            BiPredicate<String, Bank.Change> onlyOnceAndWithoutAReply = (_, _) -> {
                if (attempts.incrementAndGet() == 1) {
                    link.loseNextReply();
                }
                return attempts.get() == 1;
            };
            start(each -> {
                each.endpoint(endpoint -> endpoint.listen("127.0.0.1:" + port).advertise("127.0.0.1:" + link.port()));
                each.access().permit(Bank.PROTOCOL, onlyOnceAndWithoutAReply, (_, _) -> true);
            });
            var bank = ada.typed(Bank.PROTOCOL);

            assertThatThrownBy(() -> bank.call(new Add("ada", 5)))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("may not send");
            assertThat(bank.ask(new Balance("ada"), balance -> balance > 0)).isEqualTo(5);
        }
    }

    /** Tries to use, keep and close a session. The caller checks that this has changed nothing. */
    static void assertCannotUse(RaftClient intruder, long id) {
        var channel = intruder.group(0).sessions();
        assertThatThrownBy(RaftSession.resume(channel, id, 5_000, SessionRetry.backoff())
                        .propose(add("bob"))::join)
                .hasCauseInstanceOf(SessionExpiredException.class);
        assertThatThrownBy(RaftSession.resume(channel, id, 5_000, SessionRetry.backoff())
                        .keepAlive()::join)
                .hasCauseInstanceOf(SessionExpiredException.class);
        RaftSession.resume(channel, id, 1, SessionRetry.backoff()).end().join();
    }

    static byte[] add(String tenant) {
        return Bank.PROTOCOL.commands().encode(new Add(tenant, 1));
    }

    static void assertForbidden(ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .cause()
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        e -> assertThat(e.reason()).isEqualTo(RequestRejectedException.Reason.FORBIDDEN));
    }
}
