package io.balsa.raft.transport;

import io.balsa.raft.cluster.NodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;

/** Pauses all delivery on a local network, by blocking its thread in a receiver until {@link #open}. */
final class DeliveryGate {

    private final CountDownLatch blocked = new CountDownLatch(1);
    private final CountDownLatch opened = new CountDownLatch(1);

    /** Returns once delivery is paused. */
    DeliveryGate(LocalNetwork network) {
        new LocalServerProbe(network, "gate", 1) {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                blocked.countDown();
                awaitUninterruptibly(opened);
            }
        };
        new LocalServerProbe(network, "gate", 2).send(1, "shut");
        awaitUninterruptibly(blocked);
    }

    void open() {
        opened.countDown();
    }

    static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException("the test was interrupted", e);
        }
    }
}
