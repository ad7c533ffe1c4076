package io.balsa.raft.internal.feature.replacement;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.ChunkRequest;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReplacementRequest;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a peer's snapshot to replace a local snapshot that was rejected (ADR 115). It asks the members in turn. It
 * accepts only a snapshot whose entries the local log has committed, so the log never changes. Runs on the consensus
 * thread.
 *
 * <p>When a chunk is overdue, the fetcher asks for the snapshot's last byte, the smallest reply that every release can give. That
 * byte travels behind the chunk, so the chunk is lost if the byte arrives first.
 */
public final class SnapshotFetcher implements FeatureTask, MessageFilter {

    /** The election timeouts without a chunk after which another peer is asked, unless the link has proved to be slow. */
    private static final byte MIN_PATIENCE = 5;

    /**
     * The pause before a transfer doubles each time that a replacement is also rejected. It doubles at most this many
     * times.
     */
    private static final int MAX_DOUBLINGS = 9;

    private final RaftCore core;
    private final SnapshotPublisher publisher;
    private final SnapshotAgent snapshots;
    private final Sender sender;
    private final BooleanSupplier stateIsLost;
    private final Runnable wake;
    private final long timeoutNanos;
    private final long bytesPerSecond;
    private final Inbox<OptionalLong> stored = new Inbox<>();
    private @Nullable Transfer transfer;
    private boolean active;
    private int replacements; // the number of snapshots fetched since a snapshot last proved to be good
    private int turn;
    private byte patience = MIN_PATIENCE;
    private long nowNanos;
    private long dueNanos;

    private static final class Transfer {
        final NodeId donor;
        final SnapshotInfo snapshot;
        long offset;
        int timeouts; // how many have begun since the chunk at the current offset was first requested
        boolean overdue; // the last byte was requested after that chunk
        boolean storing;

        Transfer(NodeId donor, SnapshotInfo snapshot) {
            this.donor = donor;
            this.snapshot = snapshot;
        }
    }

    /**
     * @param stateIsLost whether the state machine cannot go on without a snapshot
     * @param wake requests a full cycle
     */
    public SnapshotFetcher(
            RaftCore core,
            RaftConfig config,
            SnapshotPublisher publisher,
            SnapshotAgent snapshots,
            Sender sender,
            BooleanSupplier stateIsLost,
            Runnable wake) {
        this.core = core;
        this.publisher = publisher;
        this.snapshots = snapshots;
        this.sender = sender;
        this.stateIsLost = stateIsLost;
        this.wake = wake;
        timeoutNanos = config.electionTimeout().toNanos();
        bytesPerSecond = config.snapshots().bytesPerSecond();
        publisher.whenRejected(wake);
    }

    @Override
    public boolean isSteady() {
        return !active;
    }

    @Override
    public boolean hasWork() {
        return !stored.isEmpty();
    }

    @Override
    public void poll(FeatureContext context) {
        nowNanos = context.nowNanos();
        if (!stored.isEmpty()) {
            stored.takeAll().forEach(this::onStored);
        }
        if (isStoring()) {
            return;
        }
        Optional<SnapshotInfo> rejected = publisher.rejected();
        if (rejected.isEmpty()) {
            end();
            return;
        }
        if (!active) {
            active = true;
            dueNanos = nowNanos + (replacements == 0 ? 0 : timeoutNanos << Math.min(replacements, MAX_DOUBLINGS));
        }
        if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + timeoutNanos;
            request(rejected.get());
        }
    }

    private void end() {
        if (active) {
            active = false;
            transfer = null;
            patience = MIN_PATIENCE;
            replacements++;
        }
        if (replacements > 0 && publisher.distrust().isEmpty()) {
            replacements = 0;
        }
    }

    private void request(SnapshotInfo rejected) {
        Transfer current = transfer;
        if (current != null && current.timeouts < patience) {
            if (Integer.bitCount(current.timeouts) <= 1) { // at once, and then after 1, 2, 4 and so on
                current.overdue = current.timeouts > 0;
                requestChunk(current, current.overdue ? current.snapshot.sizeBytes() - 1 : current.offset);
            }
            current.timeouts++;
            return;
        }
        transfer = null;
        List<NodeId> peers = core.membership().members().keySet().stream()
                .filter(id -> !id.equals(core.self()))
                .toList();
        if (!peers.isEmpty()) {
            NodeId peer = peers.get(Math.floorMod(turn++, peers.size()));
            sender.sendNodeMessage(new ReplacementRequest(core.currentTerm(), core.self(), peer, rejected));
        } else if (stateIsLost.getAsBoolean()) {
            throw new StorageException(publisher.distrust().orElse("the snapshot is unusable")
                    + ". No other member could replace it. Start the node once with rebuildState(), which falls back to an"
                    + " older snapshot if the newest is unreadable; if that fails, restore a backup");
        }
    }

    private void requestChunk(Transfer current, long offset) {
        sender.sendNodeMessage(
                new ChunkRequest(core.currentTerm(), core.self(), current.donor, current.snapshot, offset));
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof SnapshotChunk chunk) {
            onChunk(chunk);
            return false;
        }
        return true;
    }

    private void onChunk(SnapshotChunk chunk) {
        if (!active || isStoring() || !isInLog(chunk.snapshot())) {
            return;
        }
        Transfer current = transfer;
        if (current == null && chunk.data().size() == 0) {
            current = new Transfer(chunk.from(), chunk.snapshot());
            transfer = current;
        } else if (current == null || !current.snapshot.equals(chunk.snapshot()) || current.offset != chunk.offset()) {
            onUnexpected(chunk);
            return;
        }
        raisePatience(2 * current.timeouts);
        current.storing = true;
        dueNanos = nowNanos + (bytesPerSecond == 0 ? 0 : (long) (chunk.data().size() * 1e9 / bytesPerSecond));
        snapshots.store(chunk, next -> {
            stored.put(next);
            wake.run();
        });
    }

    private void onUnexpected(SnapshotChunk chunk) {
        Transfer current = transfer;
        boolean fromDonor = current != null && current.donor.equals(chunk.from());
        if (!fromDonor && chunk.data().size() > 1) {
            raisePatience(2 * patience); // the previous donor was only slow
        } else if (current != null
                && fromDonor
                && current.overdue
                && chunk.data().size() == 1) {
            current.overdue = false;
            requestChunk(current, current.offset);
        }
    }

    private void raisePatience(int timeouts) {
        patience = (byte) Math.max(patience, Math.min(timeouts, Byte.MAX_VALUE));
    }

    /**
     * Whether the local log has committed and stored all of the snapshot's entries. False while a leader's snapshot is
     * being installed, because a fetched snapshot could displace the one that the log is waiting for.
     */
    private boolean isInLog(SnapshotInfo snapshot) {
        return snapshot.index() <= Math.min(core.commitIndex(), core.durableIndex()) && !core.isInstalling();
    }

    private boolean isStoring() {
        return transfer != null && transfer.storing;
    }

    private void onStored(OptionalLong next) {
        Transfer current = transfer;
        if (current != null && next.isPresent()) {
            current.storing = false;
            current.offset = next.getAsLong();
            current.timeouts = 0;
            current.overdue = false;
        } else {
            transfer = null;
            dueNanos = nowNanos + timeoutNanos;
        }
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return active && !isStoring() && dueNanos - deadlineNanos < 0 ? dueNanos : deadlineNanos;
    }
}
