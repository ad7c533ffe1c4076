package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class SharedSessionTest {

    private static final Duration LIMIT = Duration.ofMillis(50);
    private static final int COMMANDS = RaftSession.MAX_UNACKNOWLEDGED + 100;
    private static final Codec<byte[]> AS_IS = Codec.of(bytes -> bytes, bytes -> bytes);
    private static final Protocol<byte[], byte[], byte[], byte[]> BYTES = new Protocol<>(AS_IS, AS_IS, AS_IS, AS_IS);

    @AutoClose
    private final Resources resources = new Resources();

    private final Nodes nodes = resources.own(new Nodes("shop").config(config -> config.maxQueueDelay(LIMIT)));
    private final RaftNode node = nodes.start(nodes.builder(1, 1));
    private final CompletableFuture<Void> replies = new CompletableFuture<>();

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void anImportOutlastsMaxQueueDelay(boolean remote, boolean typed) {
        List<CompletableFuture<?>> late = proposeUntilLate(proposer(remote, typed));

        replies.complete(null);

        assertThat(allOf(late)).succeedsWithin(Duration.ofSeconds(50));
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "false, true, 1", "false, true, 1050", "true, false, 1050", "true, true, 1"})
    @Tag("long")
    void afterATimeoutAQueuedCommandObeysTheSettingOfTheNodeBehindAWrappedChannel(
            boolean remote, boolean typed, int position) {
        Function<byte[], CompletableFuture<?>> proposer = proposer(remote, typed);
        List<CompletableFuture<?>> late = proposeUntilLate(proposer);
        CompletableFuture<?> queued = late.get(COMMANDS - 1);

        var _ = late.get(position).orTimeout(0, TimeUnit.SECONDS);
        await().until(() -> !proposer.apply(new byte[1]).isDone() && queued.isDone());

        assertThatThrownBy(queued::join).hasMessageContaining("cannot start within maxQueueDelay");
    }

    @Test
    @Tag("long")
    void aClientsOwnSessionKeepsItsLateCommandsAfterACancellation() {
        RemoteGroup group = connect();
        group.propose(new byte[1]).join();
        List<CompletableFuture<?>> commands = Stream.<CompletableFuture<?>>generate(() -> group.propose(new byte[1]))
                .limit(10L * COMMANDS)
                .toList();
        awaitLimit();

        commands.get(commands.size() - 1).cancel(false);

        assertThat(allOf(commands.subList(0, commands.size() - 1))).succeedsWithin(Duration.ofSeconds(50));
    }

    /** Proposes through a session that gets no reply until {@link #replies} completes. */
    private Function<byte[], CompletableFuture<?>> proposer(boolean remote, boolean typed) {
        SessionChannel channel = remote ? connect().sessions() : node.sessions();
        RaftSession session = RaftSession.open(channel).join();
        session.moveTo(request -> replies.thenCombine(channel.propose(request), (released, reply) -> reply));
        return typed ? BYTES.client(node, session)::propose : session::propose;
    }

    private static List<CompletableFuture<?>> proposeUntilLate(Function<byte[], CompletableFuture<?>> proposer) {
        List<CompletableFuture<?>> commands = Stream.<CompletableFuture<?>>generate(() -> proposer.apply(new byte[1]))
                .limit(COMMANDS)
                .toList();
        awaitLimit();
        return commands;
    }

    private static void awaitLimit() {
        long sinceNanos = System.nanoTime();
        await().until(() -> System.nanoTime() - sinceNanos > LIMIT.toNanos());
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<?>> commands) {
        return CompletableFuture.allOf(commands.toArray(CompletableFuture<?>[]::new));
    }

    private RemoteGroup connect() {
        RaftEndpoint endpoint =
                resources.own(RaftEndpoint.builder(node).listen("127.0.0.1:0").start());
        return resources.own(RaftClient.of("shop", endpoint.uri().toString())).group(0);
    }
}
