package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SharedSessionTest {

    @AutoClose
    private final Resources resources = new Resources();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueuedCommandObeysTheSettingOfTheNodeBehindAWrappedChannel(boolean remote) {
        Nodes nodes = resources.own(new Nodes("shop").config(config -> config.maxQueueDelay(Duration.ofMillis(50))));
        RaftNode node = nodes.start(nodes.builder(1, 1));
        SessionChannel channel = remote ? connect(node) : node.sessions();
        RaftSession session = RaftSession.open(channel).join();
        session.moveTo(request -> channel.propose(request).newIncompleteFuture()); // no reply arrives
        for (int i = 0; i < RaftSession.MAX_UNACKNOWLEDGED; i++) {
            var unused = session.propose(new byte[1]);
        }

        CompletableFuture<Applied> queued = session.propose(new byte[1]);
        await().until(() -> !session.propose(new byte[1]).isDone() && queued.isDone());

        assertThatThrownBy(queued::join).hasMessageContaining("cannot start within maxQueueDelay");
    }

    private SessionChannel connect(RaftNode node) {
        RaftEndpoint endpoint =
                resources.own(RaftEndpoint.builder(node).listen("127.0.0.1:0").start());
        return resources
                .own(RaftClient.of("shop", endpoint.uri().toString()))
                .group(0)
                .sessions();
    }
}
