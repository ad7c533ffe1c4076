package io.balsa.raft.benchmarks.transport;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.LinkStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** Two of the library's transports. */
final class HttpPath implements MessagePath {

    private static final NodeId NEAR = NodeId.of(1);
    private static final NodeId FAR = NodeId.of(2);
    private static final int GROUP = 0;
    private static final ByteBuffer ACKNOWLEDGEMENT = ByteBuffer.allocate(ACKNOWLEDGEMENT_BYTES);
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CONNECT_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final HttpTransport near;
    private final HttpTransport far;
    private final AnsweringAgent agent;

    /** Uses the library's defaults, except where {@code settings} changes them. */
    HttpPath(UnaryOperator<HttpTransport.Builder> settings, Runnable acknowledged) throws IOException {
        near = settings.apply(HttpTransport.builder().listen("127.0.0.1:0")).build();
        far = settings.apply(HttpTransport.builder().listen("127.0.0.1:0")).build();
        agent = new AnsweringAgent(() -> far.send(NEAR, frame(ACKNOWLEDGEMENT)), far::flush);
        agent.start();
        near.start(new NodeIdentity("benchmark", NEAR, 1), receiver(acknowledged));
        far.start(new NodeIdentity("benchmark", FAR, 2), receiver(agent::arrived));
        near.members(List.of(Member.of(FAR.value(), far.address())));
        far.members(List.of(Member.of(NEAR.value(), near.address())));
        awaitLinks();
    }

    private static Transport.Receiver receiver(Runnable arrived) {
        return new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                arrived.run();
            }

            /** The sender notices, because its acknowledgement does not arrive. */
            @Override
            public void onUnreachable(NodeId peer) {}
        };
    }

    private void awaitLinks() throws IOException {
        long begin = System.nanoTime();
        while (!isUp(near) || !isUp(far)) {
            if (System.nanoTime() - begin > CONNECT_NANOS) {
                close();
                throw new IOException("the transports did not connect");
            }
            LockSupport.parkNanos(CONNECT_LOOK_NANOS);
        }
    }

    private static boolean isUp(HttpTransport transport) {
        return transport.links().stream().allMatch(LinkStatus::connected);
    }

    private static Frame frame(ByteBuffer payload) {
        return new Frame(GROUP, Lane.ENTRIES, List.of(payload));
    }

    @Override
    public void send(ByteBuffer message) {
        near.send(FAR, frame(message));
    }

    @Override
    public void flush() {
        near.flush();
    }

    @Override
    public void close() {
        agent.close();
        near.close();
        far.close();
    }
}
