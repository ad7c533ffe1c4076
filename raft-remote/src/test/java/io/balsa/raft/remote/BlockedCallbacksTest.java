package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.ServiceChannel;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The library's own requests complete while the application's callbacks do not. */
@Timeout(60)
@Tag("long")
class BlockedCallbacksTest {

    private static final byte[] TOTAL = Codec.utf8().encode("total");

    @AutoClose
    private final Resources resources = new Resources();

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Executor saturated = task -> {
        var _ = release.thenRun(task);
    };

    @TempDir
    Path directory;

    @Test
    void aBlockedCallbackHoldsNeitherTheClientsThreadNorTheLibrarysQuota() throws Exception {
        RemoteGroup group = connect(
                resources.own(Account.startAlone(directory)),
                RaftClient.builder().maxPending(1, 100));
        long index = group.direct().orElseThrow().propose(new byte[8]).get().index();
        CountDownLatch blocked = new CountDownLatch(1);
        var callback = group.read(ReadPolicy.LOCAL, index + 10, TOTAL).thenRun(() -> {
            blocked.countDown();
            release.join();
        });
        while (blocked.getCount() > 0) {
            useAsLibrary(group);
        }
        var queued = group.propose(new byte[8]);

        useAsLibrary(group);

        assertThat(queued).isNotDone();
        release.complete(null);
        CompletableFuture.allOf(callback, queued).get();
    }

    @Test
    void saturatedExecutorsDelayNeitherAnEndpointNorAClientNorAForwardedCommand() throws Exception {
        List<Integer> ports = Ports.free(2);
        List<RaftNode> nodes = List.of(start(1, ports), start(2, ports));
        RemoteGroup group = connect(nodes.get(0), RaftClient.builder().callbackExecutor(saturated));
        var ofApplication = group.propose(new byte[8]);

        useAsLibrary(group);
        for (RaftNode node : nodes) {
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> NodeAccess.of(node).propose(new byte[8]).get().index() > 0);
        }

        assertThat(ofApplication).isNotDone();
    }

    @Test
    void anEndpointDoesNotBypassADynamicProxy() throws Exception {
        RaftNode node = resources.own(Account.startAlone(directory));
        Set<String> called = ConcurrentHashMap.newKeySet();
        RaftNode wrapper = (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(), node.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(node, arguments);
                });

        RemoteGroup group = connect(wrapper, RaftClient.builder());

        assertThat(group.propose(new byte[8]).get().index()).isPositive();
        assertThat(group.read(ReadPolicy.LINEARIZABLE, TOTAL).get()).isNotEmpty();
        assertThat(called).contains("sessions").containsAnyOf("query", "read");
    }

    @Test
    void wrappersWithoutADirectViewStillBypassExecutorsAndQuota() throws Exception {
        List<Integer> ports = Ports.free(2);
        RaftNode node = start(1, ports);
        start(2, ports);
        RaftNode wrapper = wrap(RaftNode.class, node);
        RemoteGroup group = connect(
                wrapper, RaftClient.builder().callbackExecutor(saturated).maxPending(1, 100));
        var fillsQuota = group.read(ReadPolicy.LOCAL, Long.MAX_VALUE, TOTAL);

        ServiceChannel channel = wrap(ServiceChannel.class, group);
        CurrentCaller.direct(() -> channel.propose(new byte[8])).get();
        CurrentCaller.direct(() -> channel.read(ReadPolicy.LINEARIZABLE, TOTAL)).get();
        assertThat(NodeAccess.of(wrapper).query(ReadPolicy.LOCAL, TOTAL).get()).isNotEmpty();

        assertThat(fillsQuota).isNotDone();
        assertThat(group.read(ReadPolicy.LOCAL, TOTAL)).isNotDone();
    }

    private static <T> T wrap(Class<T> type, T delegate) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.invoke(delegate, arguments)));
    }

    @Test
    void anEndlessWaitInACallbackOfTheClientThrows() throws Exception {
        RaftNode node = resources.own(Account.startAlone(directory));
        RemoteGroup group = connect(node, RaftClient.builder());
        long index = group.propose(new byte[8]).get().index();
        var callback = group.read(ReadPolicy.LOCAL, index + 10, TOTAL)
                .thenApply(total -> group.propose(new byte[8]).join());

        while (!callback.isDone()) {
            node.propose(new byte[8]).get();
        }

        assertThat(callback).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("thenCompose");
        assertThat(group.propose(new byte[8]).get().index()).isGreaterThan(index);
    }

    private RaftNode start(int id, List<Integer> ports) {
        RaftNode node = resources.own(Account.node(id, directory.resolve("node" + id), ports.get(id - 1))
                .member(1, "http://127.0.0.1:" + ports.get(0))
                .member(2, "http://127.0.0.1:" + ports.get(1))
                .config(RaftConfig.builder().forwardProposals(true).build())
                .callbackExecutor(saturated)
                .build());
        node.start();
        return node;
    }

    private RemoteGroup connect(RaftNode node, RaftClient.Builder builder) {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node).start());
        RaftClient client = resources.own(builder.cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString())
                .build());
        resources.onClose(() -> release.complete(null));
        return client.group(0);
    }

    private static void useAsLibrary(ServiceChannel group) throws Exception {
        group.direct().orElseThrow().propose(new byte[8]).get();
        group.direct().orElseThrow().read(ReadPolicy.LINEARIZABLE, TOTAL).get();
        group.direct()
                .orElseThrow()
                .awaitChange(TOTAL, new byte[0], Duration.ofMinutes(1))
                .get();
    }
}
