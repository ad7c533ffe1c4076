package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.StreamKind;
import io.balsa.raft.transport.http.wire.StreamListener;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The open inbound streams: at most one of each kind from each peer. Thread-safe. */
public final class InboundStreams {

    // Keyed by peer and stream kind, as a string: the JVM is slow to link a record's hashCode on first use.
    private final Map<String, InboundStream> current = new ConcurrentHashMap<>();
    private final long silenceNanos;
    private volatile boolean closed;

    /** A stream is active if it received bytes within the last {@code silenceNanos}. */
    public InboundStreams(long silenceNanos) {
        this.silenceNanos = silenceNanos;
    }

    /** Registers a stream and ends the peer's previous one of the same kind. Returns false after {@link #close}. */
    boolean add(InboundStream stream) {
        InboundStream before = current.put(keyOf(stream), stream);
        if (before != null) {
            before.end();
        }
        if (closed) { // checked after the put: either this thread sees the flag, or close() sees the stream
            remove(stream);
        }
        wakeHeldStreams();
        return !closed;
    }

    void remove(InboundStream stream) {
        current.remove(keyOf(stream), stream);
    }

    /**
     * Removes a stream that has ended, and reports it if the peer closed it. {@link #isOpenFrom} sees both as one step: a report that
     * came after the peer was found dead would count as a sign of life, and the death would be reported again.
     */
    synchronized void removeAndReport(InboundStream stream, StreamListener listener) {
        remove(stream);
        if (!stream.wasEndedLocally()) {
            listener.onStreamClosed(stream.peer());
        }
    }

    /** Whether this peer has an open stream, active or not. */
    public synchronized boolean isOpenFrom(NodeId peer) {
        return any(stream -> stream.peer().equals(peer));
    }

    /** Waits until the peer has an active main stream, and returns that stream. */
    synchronized InboundStream awaitActiveMain(NodeId peer) throws InterruptedIOException {
        while (true) {
            InboundStream main = current.get(keyOf(peer, StreamKind.MAIN));
            if (main != null && isActive(main)) {
                return main;
            }
            try {
                wait();
            } catch (InterruptedException _) {
                throw new InterruptedIOException("the stream was ended by this server");
            }
        }
    }

    /** Lets held control streams check their main streams again. The timer calls this, so that reading a stream takes no lock. */
    public synchronized void wakeHeldStreams() {
        notifyAll();
    }

    /** Whether the stream of this session is open and active. */
    boolean isActive(long session) {
        return any(stream -> stream.session() == session && isActive(stream));
    }

    /** Whether another process with the sender's node id has an active stream, whatever its store id. */
    boolean hasDuplicateProcess(Hello hello) {
        return any(stream -> stream.peer().equals(hello.sender().node())
                && stream.hello().incarnation() != hello.incarnation()
                && isActive(stream));
    }

    /** The open streams from this peer's id, except those of one incarnation. */
    List<InboundStream> ofOtherProcesses(NodeId peer, long incarnation) {
        return current.values().stream()
                .filter(stream -> stream.peer().equals(peer) && stream.hello().incarnation() != incarnation)
                .toList();
    }

    /** A keep-alive that acknowledges the peer's active streams. */
    public KeepAlive keepAliveFor(NodeId peer) {
        return new KeepAlive(
                System.nanoTime(),
                current.values().stream()
                        .filter(stream -> stream.peer().equals(peer) && isActive(stream))
                        .map(InboundStream::ack)
                        .toList());
    }

    /** Ends the streams of peers whose certificates are no longer accepted. */
    public void endUnauthorized() {
        current.values().stream().filter(stream -> !stream.isAuthorized()).forEach(InboundStream::end);
    }

    /** Ends the streams that have received nothing since this {@link System#nanoTime}. */
    public void endSilentSince(long nanos) {
        current.values().stream()
                .filter(stream -> stream.lastActivityNanos() - nanos < 0)
                .forEach(InboundStream::end);
    }

    public void restartSilenceTimer() {
        current.values().forEach(InboundStream::restartSilenceTimer);
    }

    /** Ends all streams and refuses new ones. */
    public void close() {
        closed = true;
        current.values().forEach(InboundStream::stopDelivery); // first stop all, because each end() may block
        current.values().forEach(InboundStream::end);
    }

    private boolean any(Predicate<InboundStream> condition) {
        return current.values().stream().anyMatch(condition);
    }

    boolean isActive(InboundStream stream) {
        return System.nanoTime() - stream.lastActivityNanos() <= silenceNanos;
    }

    private static String keyOf(InboundStream stream) {
        return keyOf(stream.peer(), stream.hello().kind());
    }

    private static String keyOf(NodeId peer, StreamKind kind) {
        return peer.value() + " " + kind.label();
    }
}
