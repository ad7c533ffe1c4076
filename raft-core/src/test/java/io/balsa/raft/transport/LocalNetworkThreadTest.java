package io.balsa.raft.transport;

import static io.balsa.raft.transport.DeliveryGate.awaitUninterruptibly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.NodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LocalNetworkThreadTest: The thread of a local network")
class LocalNetworkThreadTest {

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private final CompletableFuture<Thread> thread = new CompletableFuture<>();

    private LocalServerProbe server(long node) {
        return server(node, it -> thread.complete(Thread.currentThread()));
    }

    /** A server that runs the action for each frame it receives. */
    private LocalServerProbe server(long node, Consumer<LocalServerProbe> action) {
        return new LocalServerProbe(network, "orders", node) {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                super.onFrame(from, group, payload);
                action.accept(this);
            }
        };
    }

    @Test
    @DisplayName("is a named daemon")
    void isADaemonWithAName() {
        server(1);
        server(2).send(1, "ping");

        assertThat(thread.join().getName()).isEqualTo("raft-local-network");
        assertThat(thread.join().isDaemon()).isTrue();
    }

    @Test
    @DisplayName("ends when the network closes")
    void endsWithTheNetwork() {
        server(1);
        server(2).send(1, "ping");
        thread.join();

        network.close();

        assertThat(thread.join().isAlive()).isFalse();
    }

    @Test
    @DisplayName("ends only when the last transport closes")
    void endsWithTheLastTransport() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);
        two.send(1, "ping");
        thread.join();

        one.transport.close();
        assertThat(thread.join().isAlive()).isTrue();
        two.transport.close();

        assertThat(thread.join().isAlive()).isFalse();
    }

    @Test
    @DisplayName("is replaced when a server starts after all have closed")
    void restartsWithANewServer() {
        server(1).transport.close();
        LocalServerProbe one = server(1);

        server(2).send(1, "back again");

        await().until(() -> one.received.contains("n2: back again"));
    }

    @Test
    @DisplayName("survives a receiver that throws")
    void survivesAThrowingReceiver() {
        LocalServerProbe one = server(1, it -> {
            throw new IllegalStateException("thrown by a test");
        });
        LocalServerProbe two = server(2);

        two.send(1, "first");
        two.send(1, "second");

        await().until(() -> one.received.contains("n2: second"));
    }

    @Test
    @DisplayName("survives a receiver that interrupts it")
    void survivesAnInterrupt() {
        LocalServerProbe one = server(1, it -> Thread.currentThread().interrupt());
        LocalServerProbe two = server(2);

        two.send(1, "first");
        await().until(() -> one.received.size() == 1);
        two.send(1, "second");

        await().until(() -> one.received.contains("n2: second"));
    }

    @Test
    @DisplayName("lets a receiver close its own transport, and then stops calling it")
    void aReceiverMayCloseItsOwnTransport() {
        LocalServerProbe one = server(1, it -> it.transport.close());
        LocalServerProbe two = server(2);
        LocalServerProbe three = server(3);

        two.send(1, "first");
        two.send(1, "second");
        two.send(3, "after that");

        await().until(() -> !three.received.isEmpty());
        assertThat(one.received).containsExactly("n2: first");
    }

    @Test
    @DisplayName("lets a receiver close the whole network, and then ends")
    void aReceiverMayCloseTheNetwork() {
        server(1, it -> {
            network.close();
            thread.complete(Thread.currentThread());
        });

        server(2).send(1, "close");

        await().until(() -> !thread.join().isAlive());
    }

    @Test
    @DisplayName("returns from the receiver before the transport's close returns")
    void closeWaitsForTheReceiverToReturn() {
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch mayReturn = new CountDownLatch(1);
        LocalServerProbe one = server(1, it -> {
            called.countDown();
            awaitUninterruptibly(mayReturn);
            it.received.add("returned");
        });
        server(2).send(1, "x");
        awaitUninterruptibly(called);
        CompletableFuture<String> lastReceived = new CompletableFuture<>();
        Thread closing = new Thread(() -> {
            one.transport.close();
            lastReceived.complete(one.received.get(one.received.size() - 1));
        });

        closing.start();
        await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        mayReturn.countDown();

        assertThat(lastReceived.join()).isEqualTo("returned");
    }

    @Test
    @DisplayName("delivers no frame in flight after the receiver's transport has closed")
    void callsNoReceiverAfterClose() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);
        LocalServerProbe three = server(3);
        DeliveryGate gate = new DeliveryGate(network);
        two.send(1, "on its way");

        one.transport.close();
        gate.open();
        two.send(3, "after that");

        await().until(() -> !three.received.isEmpty());
        assertThat(one.received).isEmpty();
        assertThat(network.droppedFrames()).isEqualTo(1);
        assertThat(two.unreachable).containsExactly(NodeId.of(1));
    }
}
