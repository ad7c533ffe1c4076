package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two hosts on real sockets. The follower's host reads only as many bytes as the test allows. */
@Tag("long")
class CongestedHostTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int BUSY_GROUPS = 10;
    private static final int UNLIMITED = 1 << 29;

    /** Without CheckQuorum, the leaders stay in place while the link is blocked. */
    private final Nodes nodes = new Nodes("shop").config(config -> config.checkQuorum(false));

    private final Semaphore readableBytes = new Semaphore(UNLIMITED);
    private final HttpTransport leaderTransport = transport();
    private final HttpTransport followerTransport = transport();
    private final RaftHost leader = start(1, leaderTransport);
    private final RaftHost follower = start(2, new ThrottledTransport(followerTransport, readableBytes));

    @AfterEach
    void close() {
        readableBytes.release(UNLIMITED);
        nodes.close();
    }

    @Test
    @DisplayName(
            "a group with one small entry commits ahead of 40 MB of other groups' entries, and no frame is dropped")
    void lightGroupOvertakes() {
        for (int group = 0; group <= BUSY_GROUPS; group++) {
            create(group);
        }
        readableBytes.drainPermits();
        List<CompletableFuture<?>> busy = new ArrayList<>();
        for (int group = 1; group <= BUSY_GROUPS; group++) {
            busy.addAll(append(group, 4, 1_000_000));
        }

        CompletableFuture<?> light = append(0, 1, 100).get(0);
        readableBytes.release(16_000_000);

        assertThat(light).succeedsWithin(TIMEOUT);
        readableBytes.release(UNLIMITED);
        assertThat(busy).allSatisfy(commit -> assertThat(commit).succeedsWithin(TIMEOUT));
        assertThat(leaderTransport.links().get(0).dropped().queueFull()).isZero();
    }

    private void create(int group) {
        List<Member> members =
                List.of(Member.of(1, leaderTransport.address()), Member.of(2, followerTransport.address()));
        leader.create(group, members).join();
        follower.create(group, members).join();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            if (follower.group(group).status().isLeader()) {
                follower.group(group).transferLeadership(1).join();
            }
            assertThat(leader.group(group).propose(new byte[1])).succeedsWithin(TIMEOUT);
            assertThat(leader.group(group).status().isLeader()).isTrue();
            // Otherwise append could count the library's first membership entry as a command.
            assertThat(leader.group(group).status().membershipIndex()).isPositive();
        });
    }

    /** Returns once the leader has appended, and therefore sent, the commands. */
    private List<CompletableFuture<?>> append(int group, int commands, int bytes) {
        RaftNode node = leader.group(group);
        long lastIndex = node.status().lastIndex() + commands;
        List<CompletableFuture<?>> commits = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            commits.add(node.propose(new byte[bytes]));
        }
        await().atMost(TIMEOUT).until(() -> node.status().lastIndex() >= lastIndex);
        return commits;
    }

    private static HttpTransport transport() {
        return HttpTransport.builder()
                .listen("127.0.0.1:0")
                .silenceTimeout(TIMEOUT)
                .build();
    }

    private RaftHost start(long id, Transport transport) {
        return nodes.start(nodes.hostBuilder(id).transport(transport).stateMachines(group -> new Unpaced()));
    }

    /** A leader appends renewals at once. After a pause, it would hold other commands back until earlier ones are applied. */
    private static final class Unpaced implements TimedStateMachine {

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public boolean isRenewal(ByteBuffer command) {
            return true;
        }

        @Override
        public boolean usesTime() {
            return false;
        }

        @Override
        public long nextDeadline() {
            return NO_DEADLINE;
        }

        @Override
        public void advance(long now) {}
    }

    private static final class ThrottledTransport extends ForwardingTransport {

        private final Semaphore readableBytes;

        ThrottledTransport(Transport http, Semaphore readableBytes) {
            super(http);
            this.readableBytes = readableBytes;
        }

        @Override
        public void start(NodeIdentity self, Receiver receiver) {
            super.start(self, new ForwardingReceiver(receiver) {
                @Override
                public void onFrame(NodeId from, int group, ByteBuffer payload) {
                    readableBytes.acquireUninterruptibly(payload.remaining());
                    receiver.onFrame(from, group, payload);
                }
            });
        }
    }
}
