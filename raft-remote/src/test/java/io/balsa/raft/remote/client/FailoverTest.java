package io.balsa.raft.remote.client;

import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.BUSY;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.LACKS_GROUP;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.PROMPT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.REDIRECTS_TO_FIRST;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.SILENT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.SLOW;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.STALLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.protocol.Item;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a client leaves an endpoint, and when it stays. All times are virtual milliseconds. */
class FailoverTest {

    private static final Item COMMAND = Item.session(0, new byte[1]);
    private static final Item READ = new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]);

    @Test
    void aClientLeavesAnEndpointThatGivesNoResultsWhateverItsCallersWait() {
        for (ScriptedEndpoints.Behaviour fault : List.of(SILENT, STALLED, BUSY)) {
            for (Item item : List.of(COMMAND, READ)) {
                for (int millis : List.of(30, 400, 2000, 3500, 30_000)) {
                    assertThat(millisUntilServed(fault, item, millis, 60_000))
                            .as("%s, %s, timeout %d", fault, item.kind(), millis)
                            .isLessThan(4000);
                    assertThat(millisUntilServed(fault, item, 30_000, millis))
                            .as("%s, %s, cancelled after %d", fault, item.kind(), millis)
                            .isLessThan(4500);
                }
            }
        }
    }

    private static long millisUntilServed(
            ScriptedEndpoints.Behaviour fault, Item item, int timeoutMillis, int cancelMillis) {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(fault, PROMPT, PROMPT);
        ClientCore client = endpoints.client(timeoutMillis);
        CompletableFuture<byte[]> last;
        do {
            CompletableFuture<byte[]> request = client.send(item, Completion.ON_EXECUTOR);
            endpoints.in(cancelMillis, () -> request.cancel(false));
            endpoints.finish(request);
            last = request;
        } while (last.isCompletedExceptionally() && endpoints.nowMillis() < 60_000);
        return endpoints.nowMillis();
    }

    @Test
    void theFirstRequestOfANewClientGetsPastSilentSeeds() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SILENT, SILENT, PROMPT);

        var read = endpoints.client(2000).send(READ, Completion.ON_EXECUTOR);
        endpoints.finish(read);

        assertThat(read.join()).asString().isEqualTo("2");
    }

    @Test
    void aClientSkipsAnEndpointThatFellSilentTogetherWithItsOwn() {
        for (int neighbour = 1; neighbour < 5; neighbour++) {
            ScriptedEndpoints endpoints = new ScriptedEndpoints(PROMPT, PROMPT, PROMPT, PROMPT, PROMPT);
            ClientCore client = endpoints.client(30_000);
            endpoints.pass(8500);
            endpoints.behaviours[0] = SILENT;
            endpoints.behaviours[neighbour] = SILENT;

            endpoints.finish(client.send(READ, Completion.ON_EXECUTOR));

            assertThat(endpoints.receivers).hasSize(2).doesNotContain(neighbour);
        }
    }

    @Test
    void aRejectedRequestDoesNotReturnToADeadEndpoint() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SILENT, LACKS_GROUP, PROMPT);

        var read = endpoints.client(30_000).send(READ, Completion.ON_EXECUTOR);
        endpoints.finish(read);

        assertThat(endpoints.receivers).containsExactly(0, 1, 2);
    }

    @Test
    void aGroupIsUnknownOnlyOnceItsEndpointHasSaidSo() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(PROMPT, LACKS_GROUP, LACKS_GROUP);
        ClientCore client = endpoints.client(30_000);
        endpoints.finish(client.send(READ, Completion.ON_EXECUTOR));

        for (ScriptedEndpoints.Behaviour outage : List.of(REDIRECTS_TO_FIRST, SILENT)) {
            endpoints.behaviours[0] = outage;
            var read = client.send(READ, Completion.ON_EXECUTOR);
            endpoints.finish(read);

            assertThatThrownBy(read::join)
                    .cause()
                    .isNotInstanceOf(RequestRejectedException.class)
                    .hasMessageNotContaining("no replica");
        }

        endpoints.behaviours[0] = LACKS_GROUP;
        var read = client.send(READ, Completion.ON_EXECUTOR);
        endpoints.finish(read);
        assertThatThrownBy(read::join)
                .cause()
                .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.UNKNOWN_GROUP);
    }

    @Test
    void anEndpointThatIsDownDoesNotHideTheDeletionOfAGroup() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(PROMPT, ScriptedEndpoints.Behaviour.DELETED_GROUP);
        ClientCore client = endpoints.client(30_000);
        endpoints.finish(client.send(READ, Completion.ON_EXECUTOR));
        endpoints.behaviours[0] = SILENT;

        var read = client.send(READ, Completion.ON_EXECUTOR);
        endpoints.finish(read);

        assertThatThrownBy(read::join)
                .cause()
                .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.DELETED_GROUP);
    }

    @Test
    void otherGroupsLeaveASilentEndpointWithoutWaitingForIt() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(PROMPT, PROMPT);
        ClientCore client = endpoints.client(30_000);
        Item other = Item.session(1, new byte[1]);
        endpoints.finish(client.send(other, Completion.ON_EXECUTOR));
        endpoints.behaviours[0] = SILENT;
        endpoints.finish(client.send(READ, Completion.ON_EXECUTOR));

        endpoints.finish(client.send(other, Completion.ON_EXECUTOR));

        assertThat(endpoints.receivers).containsExactly(0, 0, 1, 1);
    }

    @Test
    void aClientThatReachesNoEndpointAbortsNothing() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SILENT, SILENT);

        endpoints.finish(endpoints.client(2000).send(COMMAND, Completion.ON_EXECUTOR));

        assertThat(endpoints.aborts).isZero();
    }

    @Test
    void aSlowQueryIsSentOnce() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SLOW, SLOW, SLOW);

        var read = endpoints.client(30_000).send(READ, Completion.ON_EXECUTOR);
        endpoints.finish(read);

        assertThat(read).isCompleted();
        assertThat(endpoints.receivers).containsExactly(0);
    }

    @Test
    void aReadIsNeitherAwaitedNorResentAfterItsDeadline() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(STALLED, STALLED);

        endpoints.finish(endpoints.client(105).send(READ, Completion.ON_EXECUTOR));
        endpoints.pass(1000);

        assertThat(endpoints.waits).containsExactly(106);
    }

    @Test
    void cancellingAReadAbortsItsBatchButDoesNotBlameTheEndpoint() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SLOW, PROMPT);
        ClientCore client = endpoints.client(30_000);
        var read = client.send(READ, Completion.ON_EXECUTOR);
        endpoints.pass(100);

        read.cancel(false);
        endpoints.pass(200);
        endpoints.finish(client.send(READ, Completion.ON_EXECUTOR));

        assertThat(endpoints.aborts).isEqualTo(1);
        assertThat(endpoints.receivers).containsExactly(0, 0);
    }

    @Test
    void aClientThatCannotReachTheLeaderNamesTheSettings() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(SILENT, REDIRECTS_TO_FIRST);

        var command = endpoints.client(10_000).propose(0, new byte[1], Completion.ON_EXECUTOR);
        endpoints.finish(command);

        assertThatThrownBy(command::join).hasMessageContainingAll("advertise", "forwardProposals");
    }

    @Test
    void soDoesAClientWhoseEndpointRedirectsToItself() {
        ScriptedEndpoints endpoints = new ScriptedEndpoints(REDIRECTS_TO_FIRST);

        var command = endpoints.client(10_000).propose(0, new byte[1], Completion.ON_EXECUTOR);
        endpoints.finish(command);

        assertThatThrownBy(command::join).hasMessageContainingAll("advertise", "forwardProposals");
    }
}
