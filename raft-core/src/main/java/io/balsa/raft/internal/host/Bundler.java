package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Packs the small frames of all groups into one frame per peer, lane and pass. Thread-safe.
 *
 * <p>A bundle travels as group {@value #GROUP}. It is a sequence of records, big-endian: type (u8), group (i32), length (i32) and
 * that many bytes. A receiver skips types that it does not know.
 *
 * <p>The transport's queues are first in, first out. While a peer's link is congested, entries therefore wait in a
 * {@link FairQueue}, and each flush refills the transport from it.
 *
 * <p>The groups are spread over several stripes, so that the consensus threads do not all wait for one lock. A group always uses the
 * same stripe, which keeps its frames and signals in order.
 */
final class Bundler {

    static final int GROUP = ReleasedEncodings.BUNDLE_GROUP;
    static final byte FRAME = 1;
    static final byte SIGNAL = 2;
    static final byte BEAT = 3;
    static final byte SURVEY = 4;

    private static final int HEADER_BYTES = 9;
    private static final int MAX_BUNDLE_BYTES = 64 << 10;

    /** Enough to keep a link busy until an acknowledgement causes the next flush. */
    private static final int MAX_LINK_BYTES = 1 << 20;

    /** Receives a bundle's records. */
    @FunctionalInterface
    interface Reader {
        void onRecord(byte type, int group, ByteBuffer body);
    }

    private final Transport transport;
    private final int maxBytes;
    private final int maxLinkBytes;
    private final long maxBacklogBytes;
    private final int oversizedBytes;
    private final List<Stripe> stripes = new ArrayList<>();
    private final Map<NodeId, Queue<Stripe>> waiting =
            new ConcurrentSkipListMap<>(); // the stripes with a backlog for each peer

    /** @param maxBacklogBytes the limit of each congested peer's queues, over all stripes */
    Bundler(Transport transport, long maxBacklogBytes, int oversizedBytes, int stripeCount) {
        this.oversizedBytes = oversizedBytes;
        this.transport = transport;
        this.maxBacklogBytes = maxBacklogBytes / stripeCount;
        while (stripes.size() < stripeCount) {
            stripes.add(new Stripe());
        }
        // Half the limit, because the limit may be the size of the lane's whole queue.
        maxBytes = Math.min(
                MAX_BUNDLE_BYTES,
                Math.min(transport.maxFrameBytes(Lane.URGENT), transport.maxFrameBytes(Lane.ENTRIES)) / 2);
        maxLinkBytes = Math.min(MAX_LINK_BYTES, transport.maxFrameBytes(Lane.ENTRIES) / 2);
    }

    int maxRecordBytes() {
        return maxBytes / 4;
    }

    void send(NodeId to, int group, Frame frame) {
        stripeOf(group).send(to, group, frame);
    }

    void sendRecord(NodeId to, byte type, int group, ByteBuffer body) {
        stripeOf(group).sendRecord(to, type, group, body);
    }

    void flush() {
        if (!waiting.isEmpty()) {
            waiting.forEach(this::refillInTurn);
        }
        boolean emitted = false;
        for (int i = 0; i < stripes.size(); i++) {
            emitted |= stripes.get(i).emitAll();
        }
        if (emitted) {
            transport.flush();
        }
    }

    /** One stripe may use all of a link's free capacity, so it then waits behind the others. */
    private void refillInTurn(NodeId peer, Queue<Stripe> turns) {
        while (!turns.isEmpty() && !isCongested(peer)) {
            Stripe next = turns.poll();
            if (next != null && next.refill(peer)) {
                turns.add(next);
            }
        }
    }

    /** Frees the buffers of a former peer. */
    void forget(NodeId peer) {
        waiting.remove(peer); // first, so that a backlog which a concurrent sender starts keeps its turn
        stripes.forEach(stripe -> stripe.forget(peer));
    }

    private Stripe stripeOf(int group) {
        return stripes.get(Math.floorMod(group, stripes.size()));
    }

    private boolean isCongested(NodeId peer) {
        return transport.queuedBytes(peer, Lane.ENTRIES) >= maxLinkBytes;
    }

    private void emit(NodeId to, Lane lane, ByteBuffer bundle) {
        if (bundle.position() > 0) {
            transport.send(to, new Frame(GROUP, lane, List.of(copy(bundle.flip()))));
            bundle.clear();
        }
    }

    /** Each record is copied, so that a cached entry does not keep a whole bundle in memory. */
    static void read(ByteBuffer bundle, Reader reader) {
        try {
            while (bundle.hasRemaining()) {
                byte type = bundle.get();
                int group = bundle.getInt();
                int size = bundle.getInt();
                if (size < 0 || size > bundle.remaining()) {
                    throw new BufferUnderflowException();
                }
                byte[] body = new byte[size];
                bundle.get(body);
                reader.onRecord(type, group, ByteBuffer.wrap(body));
            }
        } catch (BufferUnderflowException e) {
            throw new MalformedMessageException("truncated record in a bundle", e);
        }
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    private final class Stripe {

        private final Map<NodeId, ByteBuffer> urgent = new TreeMap<>();
        private final Map<NodeId, ByteBuffer> entries = new TreeMap<>();
        private final Map<NodeId, FairQueue> backlogs = new TreeMap<>(); // none is empty
        private boolean unflushed;

        synchronized void send(NodeId to, int group, Frame frame) {
            if (frame.lane() == Lane.ENTRIES && (backlogs.containsKey(to) || isCongested(to))) {
                backlogs.computeIfAbsent(to, this::startBacklog).add(new Frame(group, Lane.ENTRIES, frame.parts()));
            } else {
                pack(to, group, frame);
            }
        }

        private FairQueue startBacklog(NodeId to) {
            waiting.computeIfAbsent(to, _ -> new ConcurrentLinkedQueue<>()).add(this);
            return new FairQueue(maxBacklogBytes, oversizedBytes);
        }

        /** Heartbeats travel as urgent: in their own lane, a bundle would replace the previous one. */
        private void pack(NodeId to, int group, Frame frame) {
            Lane lane = frame.lane() == Lane.HEARTBEAT ? Lane.URGENT : frame.lane();
            int size = frame.sizeBytes();
            if (lane != Lane.BULK && size <= maxRecordBytes()) {
                ByteBuffer out = beginRecord(to, lane, FRAME, group, size);
                for (int i = 0; i < frame.parts().size(); i++) {
                    ByteBuffer part = frame.parts().get(i);
                    out.put(out.position(), part, part.position(), part.remaining())
                            .position(out.position() + part.remaining());
                }
                return;
            }
            ByteBuffer earlier = lane == Lane.BULK ? null : bundlesOf(lane).get(to);
            if (earlier != null) {
                emit(to, lane, earlier); // keeps the lane's order
            }
            transport.send(to, new Frame(group, lane, frame.parts()));
            unflushed = true;
        }

        synchronized void sendRecord(NodeId to, byte type, int group, ByteBuffer body) {
            beginRecord(to, Lane.URGENT, type, group, body.remaining()).put(body);
        }

        private Map<NodeId, ByteBuffer> bundlesOf(Lane lane) {
            return lane == Lane.URGENT ? urgent : entries;
        }

        /** Writes a record's header, and returns the bundle, which has room for the body. */
        private ByteBuffer beginRecord(NodeId to, Lane lane, byte type, int group, int size) {
            unflushed = true;
            ByteBuffer bundle = bundlesOf(lane).computeIfAbsent(to, _ -> ByteBuffer.allocate(256));
            if (bundle.position() + HEADER_BYTES + size > maxBytes) {
                emit(to, lane, bundle);
            }
            if (bundle.remaining() < HEADER_BYTES + size) {
                bundle = ByteBuffer.allocate(2 * (bundle.position() + HEADER_BYTES + size))
                        .put(bundle.flip());
                bundlesOf(lane).put(to, bundle);
            }
            return bundle.put(type).putInt(group).putInt(size);
        }

        /** Sends from the peer's backlog until the link is congested, and returns whether a backlog remains. */
        synchronized boolean refill(NodeId to) {
            FairQueue backlog = backlogs.get(to);
            while (backlog != null && !backlog.isEmpty() && !isCongested(to)) {
                Frame frame = backlog.remove();
                pack(to, frame.group(), frame);
            }
            return backlogs.computeIfPresent(to, (_, left) -> left.isEmpty() ? null : left) != null;
        }

        synchronized void forget(NodeId peer) {
            urgent.remove(peer);
            entries.remove(peer);
            backlogs.remove(peer);
        }

        /** Passes all bundles to the transport, and returns whether that needs a flush. */
        synchronized boolean emitAll() {
            if (!unflushed) {
                return false;
            }
            unflushed = false;
            urgent.forEach((to, bundle) -> emit(to, Lane.URGENT, bundle));
            entries.forEach((to, bundle) -> emit(to, Lane.ENTRIES, bundle));
            return true;
        }
    }
}
