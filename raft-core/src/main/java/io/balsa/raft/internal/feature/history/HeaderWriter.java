package io.balsa.raft.internal.feature.history;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.identity.FirstElection;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the headers of outgoing frames. Runs on the consensus thread, except where a method says otherwise. */
public final class HeaderWriter {

    private static final int MAX_ENCODED = 16;
    private static final byte[] NO_HEADER = {};

    /** The facts about the log and this node that senders on other threads need to build a header. */
    private record View(
            GroupState latest,
            Levels committed,
            boolean established,
            boolean alwaysSendHeader,
            Readiness readiness,
            int load) {
        @SuppressWarnings("ReferenceEquality") // an unchanged state is the same object
        boolean isSameAs(View other) {
            return latest == other.latest
                    && committed == other.committed
                    && established == other.established
                    && alwaysSendHeader == other.alwaysSendHeader
                    && readiness == other.readiness
                    && load == other.load;
        }

        Optional<String> historyId() {
            return established ? Optional.of(latest.history().toString()) : Optional.empty();
        }
    }

    /**
     * The encoded header for one peer, shared by all frames to that peer until the view changes. The headers for all
     * peers form a linked list.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Encoded(
            View view, long peer, byte[] header, @Nullable Encoded next) {}

    private final RaftCore core;
    private final GroupLog log;
    private final IdentityRules rules;
    private final PeerLinks links;
    private final SupportedLevels supported;
    private volatile View view;
    private volatile @Nullable Encoded encoded;
    /** Cached from the view, because an endpoint asks for the id with every command. */
    private volatile Optional<String> historyId;

    private volatile LogPosition lastWhenAsked = LogPosition.ZERO; // the end of the log at the latest RequestVote
    private volatile long givenUp; // the id of the history that the operator of a bootstrap has given up; 0 if none
    private Supplier<Readiness> readiness = () -> Readiness.READY;
    private IntSupplier load = () -> 0;
    private BooleanSupplier restoring = () -> false;

    public HeaderWriter(RaftCore core, GroupLog log, IdentityRules rules, PeerLinks links, SupportedLevels supported) {
        this.core = core;
        this.log = log;
        this.rules = rules;
        this.links = links;
        this.supported = supported;
        view = currentView(Readiness.READY);
        historyId = view.historyId();
    }

    SupportedLevels supported() {
        return supported;
    }

    /** The vote leaves after a sync, when the log may have grown. */
    void onVoteRequested() {
        lastWhenAsked = core.last();
    }

    void onBootstrapRequested(long despite) {
        givenUp = despite;
    }

    /** Sets the sources of the readiness and the load that headers report. Each {@link #onReady} reads them. */
    public void announce(Supplier<Readiness> own, IntSupplier ownLoad) {
        readiness = own;
        load = ownLoad;
    }

    /** Sets the source of whether this node's state machine is being restored or rebuilt. Each {@link #onReady} reads it. */
    public void announceRestores(BooleanSupplier own) {
        restoring = own;
    }

    /** Must run before the Ready's messages are sent, unless the {@link HistoryGate} is steady and the Ready only replicates commands. */
    public void onReady(Ready ready) {
        log.onReady(ready, core);
        View next = currentView(readinessAfter(ready));
        if (!next.isSameAs(view)) {
            view = next;
            historyId = next.historyId();
        }
    }

    /** The acknowledgement of a snapshot must already report its restore, which the apply agent has yet to learn of. */
    private Readiness readinessAfter(Ready ready) {
        boolean restores = ready.snapshots().install().isPresent() || restoring.getAsBoolean();
        return restores && core.role() != RaftRole.LEADER ? readiness.get().whileRestoring() : readiness.get();
    }

    private View currentView(Readiness own) {
        GroupState binding = core.role() == RaftRole.LEADER ? log.latest() : log.committed();
        return new View(
                log.latest(),
                log.committed().levels(),
                log.isEstablished(),
                binding.requiresHistoryIds() && log.latest().history().exists(),
                own,
                core.role() == RaftRole.FOLLOWER ? load.getAsInt() : 0);
    }

    /**
     * The header to put ahead of a message; empty if the peer may be unable to decode a header. The caller must not
     * modify the array. Called by any thread.
     */
    public byte[] headerFor(Message message) {
        View now = view;
        if (FirstElection.isRequestedElection(message) && givenUp != 0) {
            return header(now, message.to())
                    .with(new Report.GivenUp(givenUp))
                    .encode()
                    .array();
        }
        if (isVote(message)) { // a first leader chooses the library level from the votes
            return header(now, message.to())
                    .with(new Report.Vote(lastWhenAsked))
                    .encode()
                    .array();
        }
        boolean headers = now.alwaysSendHeader
                || links.takesHeaders(message.to(), now.latest.history().exists());
        return headers ? encodedHeader(now, message.to()) : NO_HEADER;
    }

    /** The header of a message that exists only to show its header. */
    byte[] noticeFor(NodeId peer) {
        return rules.evidenceToShare() == 0
                ? encodedHeader(view, peer)
                : header(peer).encode().array();
    }

    private static boolean isVote(Message message) {
        return message instanceof RequestVoteReply reply && reply.granted();
    }

    /**
     * Returns the cached header for the peer, or encodes and caches one. Two senders may race to extend the cache. The
     * loser then encodes its header again next time.
     */
    @SuppressWarnings("ReferenceEquality") // a view is replaced only when it changes
    private byte[] encodedHeader(View now, NodeId peer) {
        Encoded latest = encoded;
        Encoded first = latest != null && latest.view == now ? latest : null;
        int count = 0;
        for (Encoded each = first; each != null; each = each.next, count++) {
            if (each.peer == peer.value()) {
                return each.header;
            }
        }
        byte[] header = header(now, peer).withLoad(now.load).encode().array();
        encoded = new Encoded(now, peer.value(), header, count < MAX_ENCODED ? first : null);
        return header;
    }

    /**
     * The header for a join probe or for the reply to a probe. This header also carries this node's evidence of an existing
     * cluster.
     */
    public MessageHeader header(NodeId peer) {
        return header(view, peer).withHeardOf(rules.evidenceToShare());
    }

    private MessageHeader header(View now, NodeId peer) {
        long enrolled = now.latest.enrolledStores().getOrDefault(peer, 0L);
        return new MessageHeader(
                now.latest.history(),
                now.established,
                now.committed,
                supported,
                core.storeId(),
                enrolled,
                now.readiness);
    }

    /** The committed levels; empty while the first entry, which sets them, is not committed. Called by any thread. */
    public Optional<Levels> levels() {
        View now = view;
        return now.established || !now.latest.history().exists() ? Optional.of(now.committed) : Optional.empty();
    }

    /** The library level at the end of the log, at which a new entry would be applied. Called by any thread. */
    public int appendedLibraryLevel() {
        return view.latest.levels().library();
    }

    /** The history id; empty until the id is committed. Called by any thread. */
    public Optional<String> historyId() {
        return historyId;
    }
}
