package io.balsa.raft.remote.client;

import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.BUSY;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.FOREIGN;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.LACKS_GROUP;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.PROMPT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.REDIRECTS_TO_FIRST;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.SILENT;
import static io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.remote.protocol.Item;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client finds the only healthy one of two to nine servers, wherever it is listed. All times are virtual milliseconds. */
class RotationTest {

    private static final List<Item> ITEMS =
            List.of(new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]), Item.session(0, new byte[1]));
    private static final List<Behaviour> FAULTS =
            List.of(STALLED, BUSY, SILENT, LACKS_GROUP, FOREIGN, REDIRECTS_TO_FIRST);

    private static final int TIMEOUT_MILLIS = 30_000;

    /** The longest attempt of a command, and the backoff after it. */
    private static final int MILLIS_PER_SERVER = TIMEOUT_MILLIS / 3 + 1000;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 6, 7, 8, 9})
    void aClientTriesNoStalledServerTwiceBeforeTheHealthyOne(int servers) {
        for (Item item : ITEMS) {
            for (int healthy = 0; healthy < servers; healthy++) {
                ScriptedEndpoints endpoints = new ScriptedEndpoints(new Behaviour[servers]);
                Arrays.fill(endpoints.behaviours, STALLED);
                endpoints.behaviours[healthy] = PROMPT;

                assertServed(endpoints, endpoints.client(TIMEOUT_MILLIS), item, servers * MILLIS_PER_SERVER);

                assertThat(endpoints.receivers).doesNotHaveDuplicates().endsWith(healthy);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 6, 7, 8, 9})
    @Tag("long")
    void aClientFindsTheHealthyServerAmongAnyFaultsAndAfterAnyPast(int servers) {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(100L * seed + servers);
            ScriptedEndpoints endpoints = new ScriptedEndpoints(new Behaviour[servers]);
            Arrays.fill(endpoints.behaviours, PROMPT);
            ClientCore client = endpoints.client(TIMEOUT_MILLIS);
            Item item = ITEMS.get(seed % ITEMS.size());

            for (int round = 0; round < 4; round++) {
                endpoints.pass(random.nextInt(3000));
                Arrays.setAll(endpoints.behaviours, server -> FAULTS.get(random.nextInt(FAULTS.size())));
                endpoints.behaviours[random.nextInt(servers)] = PROMPT;

                // A stale redirect costs a second attempt, and a server that was down must first answer a probe.
                assertServed(endpoints, client, item, 2 * servers * MILLIS_PER_SERVER);
            }
        }
    }

    /** Repeats the request as a session does, because a command that meets a stalled server ends with an unknown outcome. */
    private static void assertServed(ScriptedEndpoints endpoints, ClientCore client, Item item, int withinMillis) {
        endpoints.receivers.clear();
        long endMillis = endpoints.nowMillis() + withinMillis;
        CompletableFuture<byte[]> request;
        do {
            request = client.send(item, Completion.ON_EXECUTOR);
            endpoints.finish(request);
        } while (request.isCompletedExceptionally() && endpoints.nowMillis() < endMillis);

        assertThat(!request.isCompletedExceptionally() && endpoints.nowMillis() <= endMillis)
                .as("%s to %s went to %s", item.kind(), Arrays.toString(endpoints.behaviours), endpoints.receivers)
                .isTrue();
    }
}
