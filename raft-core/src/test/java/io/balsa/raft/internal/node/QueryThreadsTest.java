package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.PATIENCE;
import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.support.SharedThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries on the real pool. */
final class QueryThreadsTest {

    private static final int SHARE = SharedThreads.QUERIES_PER_REPLICA;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Semaphore scanEnds = new Semaphore(0);
    private final AtomicInteger scanning = new AtomicInteger();

    /** A scan lasts until the test ends it. Every query returns the name of its thread. */
    private final class Scanned implements StateMachine, QueryHandler {

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            if (query.length > 0) {
                scanning.incrementAndGet();
                scanEnds.acquireUninterruptibly();
                scanning.decrementAndGet();
            }
            return bytes(Thread.currentThread().getName());
        }

        @Override
        public Optional<QueryHandler> captureView() {
            return Optional.of(this);
        }
    }

    private RaftNode start() throws Exception {
        LocalCluster cluster = new LocalCluster(1);
        RaftNode node = cluster.builder(1, new Scanned()).build();
        resources.addAll(List.of(node, cluster));
        node.start();
        get(node.awaitLeader());
        return node;
    }

    @AfterEach
    void stop() throws Exception {
        scanEnds.release(1000);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private List<CompletableFuture<byte[]>> scan(RaftNode node, int count) {
        int expected = scanning.get() + Math.min(count, SHARE);
        List<CompletableFuture<byte[]>> scans = Stream.generate(() -> node.query(ReadPolicy.LOCAL, bytes("scan")))
                .limit(count)
                .toList();
        await().until(() -> scanning.get() == expected);
        return scans;
    }

    private static CompletableFuture<byte[]> lookUp(RaftNode node) {
        return node.query(ReadPolicy.LINEARIZABLE, bytes(""));
    }

    @Test
    void scansDelayNeitherCommandsNorShortQueriesWhileAThreadIsFree() throws Exception {
        RaftNode node = start();

        var scans = scan(node, SHARE - 1);

        get(node.propose(bytes("command")));
        assertThat(new String(get(lookUp(node)), UTF_8)).isEqualTo("balsa-query");
        assertThat(scans).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void scansOfOneReplicaLeaveThreadsToTheOthers() throws Exception {
        RaftNode busy = start();
        RaftNode other = start();

        var scans = scan(busy, 5 * SHARE);

        assertThat(lookUp(other)).succeedsWithin(PATIENCE);
        assertThat(scanning).hasValue(SHARE);
        scanEnds.release(scans.size());
        assertThat(scans).allSatisfy(scan -> assertThat(scan).succeedsWithin(PATIENCE));
    }

    @Test
    void callbackMustNotWaitForAnotherQueryOfAnyReplicaWithViews() throws Exception {
        RaftNode node = start();
        RaftNode other = start();
        get(lookUp(other));

        for (RaftNode awaited : List.of(node, other)) {
            var joined = scan(node, 1)
                    .get(0)
                    .thenApply(answer -> awaited.query(ReadPolicy.LOCAL, Long.MAX_VALUE, bytes(""))
                            .join());
            scanEnds.release();

            await().until(joined::isDone);
            assertThat(joined).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("would never end");
        }
    }

    @Test
    void closeFailsARunningQueryAtOnceButReturnsOnlyAfterIt() throws Exception {
        RaftNode node = start();
        var scan = scan(node, 1).get(0);
        Thread closing = new Thread(node::close);

        closing.start();

        assertThat(scan).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(NodeStoppedException.class);
        await().until(() -> Stream.of(closing.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitQueries")));
        scanEnds.release();
        closing.join(PATIENCE.toMillis());
        assertThat(node.terminated()).isCompleted();
    }

    @Test
    void callbackCanCloseItsNode() throws Exception {
        RaftNode node = start();

        var closed = scan(node, 1).get(0).thenRun(node::close);
        scanEnds.release();

        assertThat(node.terminated()).succeedsWithin(PATIENCE);
        assertThat(closed).succeedsWithin(PATIENCE);
    }
}
