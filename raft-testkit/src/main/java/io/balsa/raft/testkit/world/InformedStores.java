package io.balsa.raft.testkit.world;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.LeaderReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Derives from the delivered frames which stores of one group have heard of its history, and checks that they vote for no empty
 * candidate (H3). It never asks a node, because a node that ignores the evidence would deny having seen any. It reads the headers as
 * {@code docs/internals/peer-messages.md} specifies them.
 */
public final class InformedStores {

    /** The time that a node has to handle a frame and store the evidence. */
    private static final long STORING_NANOS = 100_000_000;

    // The layout of a header.
    private static final int HISTORY_AT = 2;
    private static final int FORK_COUNT_AT = HISTORY_AT + 9;
    private static final int FORK_BYTES = 24;
    private static final int COMMITTED_TO_HEARD_OF = 50; // the flag, five levels, two stores, readiness and a position

    private static final class Store {
        final long id;
        final Set<NodeId> earlyCandidates = new HashSet<>(); // empty stores that asked for a vote before the news came
        final Map<NodeId, Long> forbiddenTerms = new HashMap<>(); // of the later empty candidates
        OptionalLong toldNanos = OptionalLong.empty(); // when the news reached the current process
        boolean isInformed;

        Store(long id) {
            this.id = id;
        }
    }

    private final World world;
    private final Map<NodeId, Store> stores = new HashMap<>();
    private long history; // 0 while frames are ignored

    public InformedStores(World world) {
        this.world = world;
    }

    /** Begins to look for this history id in the frames. */
    public void expect(String historyId) {
        history = Long.parseUnsignedLong(historyId, 16);
    }

    /** Wraps the transport of a node or replica that is about to start. */
    public Transport watch(Transport transport) {
        return new ForwardingTransport(transport) {
            private Store store = new Store(0);

            @Override
            public void start(NodeIdentity self, Receiver receiver) {
                store = onStart(self);
                super.start(self, new ForwardingReceiver(receiver) {
                    @Override
                    public void onFrame(NodeId from, int group, ByteBuffer payload) {
                        onDelivered(store, from, group, payload);
                        super.onFrame(from, group, payload);
                    }
                });
            }

            @Override
            public void send(NodeId to, Frame frame) {
                checkVote(store, frame);
                super.send(to, frame);
            }
        };
    }

    /** Whether the store of this running node has heard of the history. Once true, it stays true until the store is lost. */
    public boolean hasHeard(NodeId id) {
        Store store = stores.get(id);
        if (store == null) {
            return false;
        }
        store.isInformed |=
                store.toldNanos.isPresent() && world.nowNanos() - store.toldNanos.getAsLong() >= STORING_NANOS;
        return store.isInformed;
    }

    private Store onStart(NodeIdentity self) {
        Store store = stores.get(self.node());
        if (store == null || store.id != self.storeId()) {
            store = new Store(self.storeId());
            stores.put(self.node(), store);
            for (Store other : stores.values()) {
                other.earlyCandidates.remove(self.node());
                other.forbiddenTerms.remove(self.node());
            }
        }
        store.toldNanos = OptionalLong.empty();
        return store;
    }

    private void onDelivered(Store store, NodeId from, int group, ByteBuffer payload) {
        if (history == 0) {
            return;
        }
        boolean isNews = false;
        if (group == ReleasedEncodings.JOIN_GROUP) {
            isNews =
                    ReleasedEncodings.decodeJoinMessage(payload.duplicate()).orElse(null) instanceof JoinProbe joinProbe
                            && joinProbe.sender().id().equals(from)
                            && namesHistory(joinProbe.header().slice());
        } else if (group == 0) {
            Message message = MessageCodec.decode(payload.duplicate());
            if (message instanceof RequestVote request && request.last().index() == 0) {
                onEmptyCandidate(store, request);
            } else if (!(message instanceof LeaderReply)) { // only a restored node asks for that reply
                isNews = namesHistory(payload.slice());
            }
        }
        if (isNews && store.toldNanos.isEmpty()) {
            store.toldNanos = OptionalLong.of(world.nowNanos());
        }
    }

    private static void onEmptyCandidate(Store store, RequestVote request) {
        if (!store.isInformed) {
            store.earlyCandidates.add(request.from());
        } else if (!store.earlyCandidates.contains(request.from()) && request.cause() != RequestVote.Cause.BOOTSTRAP) {
            store.forbiddenTerms.put(request.from(), request.term());
        }
    }

    private void checkVote(Store store, Frame frame) {
        if (!store.forbiddenTerms.isEmpty()
                && frame.group() == 0
                && MessageCodec.decode(frame.joined().duplicate()) instanceof RequestVoteReply vote
                && vote.granted()
                && vote.term() == store.forbiddenTerms.getOrDefault(vote.to(), 0L)) {
            // The sending node would catch the violation.
            world.in(0, () -> {
                throw new Violation(
                        "H3", vote.from() + " has heard of the history, but votes for the empty " + vote.to());
            });
        }
    }

    /** Whether the frame's header says that its sender has the history committed, or has heard of it. */
    private boolean namesHistory(ByteBuffer frame) {
        int size = MessageCodec.headerBytes(frame);
        if (size == 0) {
            return false;
        }
        int committedAt = FORK_COUNT_AT + 1 + frame.get(FORK_COUNT_AT) * FORK_BYTES;
        int heardOfAt = committedAt + COMMITTED_TO_HEARD_OF;
        return (frame.get(committedAt) != 0 && frame.getLong(HISTORY_AT) == history)
                || (heardOfAt + Long.BYTES <= size && frame.getLong(heardOfAt) == history);
    }
}
