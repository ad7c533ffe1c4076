package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** All streams that lead to us: at most one of each kind from each peer. Safe for any number of threads. */
public final class InboundStreams {

    private final Map<String, InboundStream> current = new ConcurrentHashMap<>(); // string keys need no linking
    private final long silenceNanos;
    private volatile boolean closed;

    /** Streams count as heard if something came in the last so many nanoseconds. */
    public InboundStreams(long silenceNanos) {
        this.silenceNanos = silenceNanos;
    }

    /**
     * Puts a stream in the place of the one that the same peer had opened before; that one is over when this returns.
     *
     * @return false if all have been ended for good
     */
    boolean add(InboundStream stream) {
        InboundStream before = current.put(keyOf(stream), stream);
        if (before != null) {
            before.end();
        }
        if (closed) { // looked at last: either we see it, or whoever ends all sees the stream
            remove(stream);
        }
        return !closed;
    }

    void remove(InboundStream stream) {
        current.remove(keyOf(stream), stream);
    }

    /** Whether a peer has a stream to us, silent or not. */
    public boolean isOpenFrom(NodeId peer) {
        return any(stream -> stream.peer().equals(peer));
    }

    /** Whether something came on the stream of this session lately. */
    boolean isActive(long session) {
        return any(stream -> stream.session() == session && isActive(stream));
    }

    /** Whether another process with the same id is talking to us right now, be it with the same store or another. */
    boolean hasDuplicateProcess(Hello hello) {
        return any(stream -> stream.peer().equals(hello.sender().node())
                && stream.hello().incarnation() != hello.incarnation()
                && isActive(stream));
    }

    /** What to tell a peer now. */
    public KeepAlive keepAliveFor(NodeId peer) {
        return new KeepAlive(
                System.nanoTime(),
                current.values().stream()
                        .filter(stream -> stream.peer().equals(peer) && isActive(stream))
                        .map(InboundStream::ack)
                        .toList());
    }

    /** Ends those of peers whose certificates are not good enough any more. */
    public void endUnauthorized() {
        current.values().stream().filter(stream -> !stream.isAuthorized()).forEach(InboundStream::end);
    }

    /** Ends those that nothing has come on since before then. */
    public void endSilentSince(long nanos) {
        current.values().stream()
                .filter(stream -> stream.lastActivityNanos() - nanos < 0)
                .forEach(InboundStream::end);
    }

    public void resetSilence() {
        current.values().forEach(InboundStream::resetSilence);
    }

    /** Ends all, for good. */
    public void close() {
        closed = true;
        current.values().forEach(InboundStream::stopDelivery); // first all of them, then one waits for each
        current.values().forEach(InboundStream::end);
    }

    private boolean any(Predicate<InboundStream> condition) {
        return current.values().stream().anyMatch(condition);
    }

    private boolean isActive(InboundStream stream) {
        return System.nanoTime() - stream.lastActivityNanos() <= silenceNanos;
    }

    private static String keyOf(InboundStream stream) {
        return stream.peer() + " " + stream.hello().kind().label();
    }
}
