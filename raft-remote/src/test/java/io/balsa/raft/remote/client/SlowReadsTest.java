package io.balsa.raft.remote.client;

import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.LACKS_GROUP;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.RUNS_REPORTS;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.SILENT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.REPORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.protocol.Item;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shared client beside reports that never end. All times are virtual milliseconds, and a round trip takes one. */
class SlowReadsTest {

    private static final Item LOOKUP = new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]);

    private final ScriptedEndpoints endpoints = new ScriptedEndpoints(RUNS_REPORTS, RUNS_REPORTS);

    @Test
    void aReportDelaysNeitherTheLookupsOfItsBatchNorLaterRequests() {
        ClientCore client = endpoints.client(30_000);

        var report = send(client, REPORT);
        endpoints.finish(CompletableFuture.allOf(
                Stream.generate(() -> send(client, LOOKUP)).limit(3).toArray(CompletableFuture<?>[]::new)));

        assertThat(endpoints.nowMillis()).isEqualTo(1);
        for (int i = 0; i < 200; i++) {
            assertThat(millisFor(client, LOOKUP)).isEqualTo(1);
            assertThat(millisFor(client, Item.session(0, new byte[1]))).isEqualTo(1);
            endpoints.pass(i);
        }
        assertThat(report).isNotDone();
        assertThat(endpoints.receivers).containsOnly(0);
    }

    @Test
    void manyReportsOfOneBatchDelayLookupsOnlyUntilTheyProveSlow() {
        ClientCore client = endpoints.client(30_000);
        for (int i = 0; i < 20; i++) {
            var _ = send(client, REPORT);
        }
        endpoints.pass(1);

        assertThat(millisFor(client, LOOKUP)).isBetween(99L, 121L);
        assertThat(millisFor(client, LOOKUP)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7})
    void reportsInSeveralBatchesDelayNoLookup(int reports) {
        ClientCore client = startReports(reports);

        assertThat(millisFor(client, LOOKUP)).isEqualTo(1);
        assertThat(endpoints.receivers).hasSize(reports + 1).containsOnly(0);
    }

    @Test
    void reportsLeaveHalfOfTheConnectionsToOtherGroups() {
        ClientCore client = startReports(Link.MAX_BATCHES);

        assertThat(endpoints.receivers).hasSize(Link.MAX_BATCHES / 2);
        assertThat(millisFor(client, new Item(Item.Kind.LINEARIZABLE_READ, 1, 0, new byte[1])))
                .isEqualTo(1);
    }

    @Test
    void aTimeoutSaysThatTheQueryWasRunning() {
        assertThat(timeoutOf(send(endpoints.client(8000), REPORT)))
                .endsWith(": http://endpoint.invalid:1 was still running the query");
    }

    @Test
    void aTimeoutWithinTheFirstWaitAdmitsThatTheQueryMayNotHaveStarted() {
        assertThat(timeoutOf(send(endpoints.client(1000), REPORT)))
                .endsWith("was still running the query, or waiting to start it");
    }

    @Test
    void aTimeoutDoesNotSayThatASilentEndpointRunsTheQuery() {
        var report = send(endpoints.client(8000), REPORT);
        endpoints.pass(6000);

        endpoints.behaviours[0] = SILENT;
        endpoints.behaviours[1] = SILENT;

        assertThat(timeoutOf(report)).endsWith("accepted the query, and then fell silent");
    }

    @Test
    void aRunningQueryOutweighsAnotherEndpointsRejection() {
        endpoints.behaviours[0] = LACKS_GROUP;

        assertThat(timeoutOf(send(endpoints.client(8000), REPORT)))
                .contains("http://endpoint.invalid:2 was still running the query; before that, ");
    }

    @Test
    void aTimeoutBlamesTheEndpointsIfNoneReplied() {
        endpoints.behaviours[0] = SILENT;
        endpoints.behaviours[1] = SILENT;

        assertThat(timeoutOf(send(endpoints.client(2000), REPORT))).endsWith("no endpoint replied");
    }

    @Test
    void aTimeoutSaysThatTheQueryNeverLeftTheClient() {
        ClientCore client = endpoints.client(50);
        var _ = send(client, REPORT);
        var _ = send(client, REPORT);
        endpoints.pass(1);

        assertThat(timeoutOf(send(client, LOOKUP))).contains("waited in this client behind earlier requests");
    }

    private ClientCore startReports(int count) {
        ClientCore client = endpoints.client(30_000);
        for (int i = 0; i < count; i++) {
            var _ = send(client, REPORT);
            endpoints.pass(125);
        }
        return client;
    }

    private static CompletableFuture<byte[]> send(ClientCore client, Item item) {
        return client.send(item, Completion.ON_EXECUTOR);
    }

    private long millisFor(ClientCore client, Item item) {
        long startMillis = endpoints.nowMillis();
        var request = send(client, item);
        endpoints.finish(request);
        assertThat(request).isCompleted();
        return endpoints.nowMillis() - startMillis;
    }

    private String timeoutOf(CompletableFuture<byte[]> request) {
        endpoints.finish(request);
        Throwable failure = catchThrowable(request::join);
        assertThat(failure).cause().hasFieldOrPropertyWithValue("reason", ProposalRefusedException.Reason.TIMED_OUT);
        return failure.toString();
    }
}
