package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A started transport with its receiver. */
public final class Server implements AutoCloseable {

    static final Duration IMPATIENT_SILENCE_TIMEOUT = Duration.ofMillis(250);

    public final NodeId id;
    public final Recorder recorder = new Recorder();
    public final HttpTransport transport;

    private Server(long id, String listen, UnaryOperator<HttpTransport.Builder> settings) {
        this.id = NodeId.of(id);
        transport = settings.apply(builder().listen(listen).reconnect(Duration.ofMillis(5), Duration.ofMillis(50)))
                .build();
    }

    /** Returns a builder whose timeouts outlast a pause of the JVM. */
    public static HttpTransport.Builder builder() {
        return HttpTransport.builder().connectTimeout(Timeouts.ABOVE_PAUSES).silenceTimeout(Timeouts.ABOVE_PAUSES);
    }

    /** For a test that waits through many silence timeouts. It must accept that a pause of the JVM reconnects a link. */
    public static HttpTransport.Builder impatient(HttpTransport.Builder settings) {
        return settings.silenceTimeout(IMPATIENT_SILENCE_TIMEOUT);
    }

    public static Server start(long id) {
        return start(id, "127.0.0.1:0", settings -> settings);
    }

    public static Server start(long id, UnaryOperator<HttpTransport.Builder> settings) {
        return start(id, "127.0.0.1:0", settings);
    }

    public static Server start(long id, String listen, UnaryOperator<HttpTransport.Builder> settings) {
        Server server = new Server(id, listen, settings);
        server.transport.start(new NodeIdentity("test", server.id, id), server.recorder);
        return server;
    }

    /** The address of a server that has just stopped. */
    public static String closedAddress() {
        try (HttpTransport transport =
                HttpTransport.builder().listen("127.0.0.1:0").build()) {
            transport.bind();
            return transport.address();
        }
    }

    public static void connect(Server one, Server two) {
        one.setPeers(two.member());
        two.setPeers(one.member());
    }

    /** Resends a numbered frame until it arrives, because frames are dropped while a link is down. */
    public static void awaitDelivery(Server from, Server to, int number) {
        await().untilAsserted(() -> {
            from.send(to, number);
            assertThat(to.hasReceived(number)).isTrue();
        });
    }

    /** Connects both servers, and waits until a frame has arrived in each direction. */
    public static void connectAndExchangeFrames(Server one, Server two) {
        connect(one, two);
        awaitDelivery(one, two, 1);
        awaitDelivery(two, one, 2);
    }

    public Member member() {
        return new Member(id, transport.address());
    }

    public void setPeers(Member... peers) {
        transport.members(List.of(peers));
    }

    public void send(Server to, int number) {
        send(to.id, Frames.numbered(Lane.ENTRIES, number));
    }

    public void send(NodeId to, Frame frame) {
        transport.send(to, frame);
        transport.flush();
    }

    /** The status of the first link. */
    public LinkStatus link() {
        return transport.links().get(0);
    }

    public boolean hasReceived(int number) {
        return recorder.numbers().contains(number);
    }

    @Override
    public void close() {
        transport.close();
    }
}
