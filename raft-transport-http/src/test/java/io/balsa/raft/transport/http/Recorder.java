package io.balsa.raft.transport.http;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Transport.Receiver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/** A receiver that records its calls. */
public final class Recorder implements Receiver {

    /** A frame that has arrived. */
    public record Received(NodeId from, int group, ByteBuffer payload) {}

    private final List<Received> frames = new ArrayList<>();
    private final List<NodeId> unreachable = new ArrayList<>(); // peers to which sending failed
    private final List<NodeId> gone = new ArrayList<>(); // peers whose process is known to have ended
    private final Semaphore permit = new Semaphore(1);

    /** Blocks the delivery of frames until {@link #resume}. */
    public void pause() {
        permit.acquireUninterruptibly();
    }

    public void resume() {
        permit.release();
    }

    public boolean hasBlockedFrame() {
        return permit.hasQueuedThreads();
    }

    @Override
    public void onFrame(NodeId from, int group, ByteBuffer payload) {
        permit.acquireUninterruptibly();
        synchronized (this) {
            frames.add(new Received(from, group, payload));
        }
        permit.release();
    }

    @Override
    public synchronized void onUnreachable(NodeId peer) {
        unreachable.add(peer);
    }

    @Override
    public synchronized void onGone(NodeId peer) {
        gone.add(peer);
    }

    public synchronized List<Received> frames() {
        return List.copyOf(frames);
    }

    public synchronized List<NodeId> unreachable() {
        return List.copyOf(unreachable);
    }

    public synchronized List<NodeId> gone() {
        return List.copyOf(gone);
    }

    /** The first four bytes of each frame. */
    public List<Integer> numbers() {
        return frames().stream()
                .map(frame -> frame.payload().getInt(frame.payload().position()))
                .toList();
    }

    synchronized void clear() {
        frames.clear();
        unreachable.clear();
        gone.clear();
    }
}
