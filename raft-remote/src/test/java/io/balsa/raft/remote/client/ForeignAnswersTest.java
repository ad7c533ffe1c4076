package io.balsa.raft.remote.client;

import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.FOREIGN;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.LACKS_GROUP;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.PROMPT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.SILENT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.STALLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.remote.protocol.Item;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Servers that do not belong to the cluster, at the addresses of its endpoints. All times are virtual milliseconds. */
class ForeignAnswersTest {

    private static final int TIMEOUT = 10_000;

    private ScriptedEndpoints endpoints;
    private ClientCore client;

    @Test
    void aClientThatHasNeverReachedItsClusterFailsAtOnce() {
        connect(FOREIGN, FOREIGN);

        assertThat(failureOf(read(0)))
                .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.WRONG_SERVER);
        assertThat(failureOf(watch()))
                .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.WRONG_SERVER);
        assertThat(endpoints.nowMillis()).isLessThan(100);
    }

    @Test
    void aRequestOfAnyGroupOutlastsForeignAnswersOnceTheClusterHasAnswered() {
        connect(PROMPT);
        endpoints.finish(read(0));
        endpoints.behaviours[0] = FOREIGN;
        endpoints.in(TIMEOUT / 2, () -> endpoints.behaviours[0] = PROMPT);

        var all = CompletableFuture.allOf(read(0), read(1), watch());
        endpoints.finish(all);

        assertThat(all).isCompleted();
        assertThat(endpoints.receivers).hasSizeLessThan(100);
    }

    @Test
    void theTimeoutIsRetryableAndNamesTheForeignAnswer() {
        for (Behaviour other : new Behaviour[] {FOREIGN, SILENT, STALLED}) {
            connect(PROMPT, PROMPT);
            endpoints.finish(read(0));
            endpoints.behaviours[0] = FOREIGN;
            endpoints.behaviours[1] = other;

            assertThat(failureOf(read(0)))
                    .hasFieldOrPropertyWithValue("reason", ProposalRefusedException.Reason.TIMED_OUT)
                    .hasMessageContaining("WRONG_SERVER");
            assertThat(endpoints.nowMillis()).isGreaterThanOrEqualTo(TIMEOUT);
        }
    }

    @Test
    void aForeignAnswerFromBeforeTheClusterAnsweredIsNoRejection() {
        connect(FOREIGN, SILENT);
        var read = read(0);
        endpoints.in(100, () -> endpoints.behaviours[0] = SILENT);
        endpoints.in(100, () -> endpoints.behaviours[1] = STALLED);

        assertThat(failureOf(read)).hasFieldOrPropertyWithValue("reason", ProposalRefusedException.Reason.TIMED_OUT);
    }

    @Test
    void aFirstWatchKnowsThatItsGroupExistsWhileTheGroupsEndpointIsReplaced() {
        connect(PROMPT, LACKS_GROUP);
        endpoints.finish(read(0));
        endpoints.behaviours[0] = FOREIGN;

        assertThat(failureOf(watch())).hasFieldOrPropertyWithValue("reason", ProposalRefusedException.Reason.TIMED_OUT);
    }

    private void connect(Behaviour... behaviours) {
        endpoints = new ScriptedEndpoints(behaviours);
        client = endpoints.client(TIMEOUT);
    }

    private CompletableFuture<byte[]> read(int group) {
        return client.send(new Item(Item.Kind.LINEARIZABLE_READ, group, 0, new byte[1]), Completion.ON_EXECUTOR);
    }

    private CompletableFuture<byte[]> watch() {
        return client.awaitChange(0, new byte[1], new byte[0], Duration.ofSeconds(3), Completion.ON_EXECUTOR);
    }

    private Throwable failureOf(CompletableFuture<?> request) {
        endpoints.finish(request);
        return catchThrowable(request::join).getCause();
    }
}
