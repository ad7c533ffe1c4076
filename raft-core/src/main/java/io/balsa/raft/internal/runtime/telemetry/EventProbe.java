package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.event.EntryEvent;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.LogEvent;
import io.balsa.raft.event.Origin;
import io.balsa.raft.event.ProblemEvent;
import io.balsa.raft.event.SnapshotEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns probe calls into events, on the calling agent's thread. Nearly free without listeners. */
public final class EventProbe implements Probe {

    private final EventEmitter emitter;
    private final Clock clock;
    private final RoleEvents roles;
    private final LogEvents log;
    private @Nullable MessageEvents messages; // created for the first listener that wants them
    private boolean begun; // consensus thread only
    private boolean applyIsReported; // apply thread only
    private long applyingSinceNanos; // apply thread only
    private long restoringSinceNanos; // apply thread only
    private long takingSinceNanos; // snapshot thread only
    private volatile long receivingSinceNanos;

    public EventProbe(EventEmitter emitter, Clock clock) {
        this.emitter = emitter;
        this.clock = clock;
        this.roles = new RoleEvents(emitter, clock);
        this.log = new LogEvents(emitter, clock);
    }

    /** The node has failed or is closing. Called by any thread. */
    public void onStopped() {
        roles.onStopped();
    }

    private boolean isDetailed() {
        return emitter.emits(EventLevel.DEBUG);
    }

    private synchronized MessageEvents messages() {
        if (messages == null) {
            messages = new MessageEvents(emitter, clock);
        }
        return messages;
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }

    // --- the consensus agent ---

    @Override
    public void onStep(RaftCore core, Input input) {
        if (!begun) {
            begun = true;
            roles.begin(core);
            log.begin(core);
        }
        switch (input) {
            case Input.Received received -> {
                if (isDetailed()) {
                    messages().onReceived(core, received.message());
                }
                roles.onMessage(received.message());
            }
            case Input.Unreachable unreachable -> {
                if (isDetailed()) {
                    messages().onUnreachable(unreachable.peer());
                }
            }
            case Input.DiskSpaceChanged disk
            when !disk.hasSpace() -> {
                emitter.emit(new ProblemEvent.Warning(
                        emitter.origin(), "disk", "the disk is full; the node rejects commands", Map.of()));
            }
            default -> {}
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        roles.onReady(ready);
        log.onReady(ready);
        if (isDetailed()) {
            messages().onReady(ready);
        }
        if (ready.snapshots().chunk().isPresent()) {
            onChunk(ready.snapshots().chunk().get());
        }
    }

    private void onChunk(InstallSnapshot chunk) {
        if (chunk.offset() == 0 && chunk.data().size() > 0) {
            receivingSinceNanos = clock.nanoTime();
            SnapshotInfo snapshot = chunk.snapshot();
            emitter.emit(new SnapshotEvent.Started(
                    emitter.origin(), snapshot.index(), snapshot.last().term(), snapshot.sizeBytes()));
        }
    }

    // --- any sending agent ---

    @Override
    public void onSend(Message message) {
        if (isDetailed()) {
            messages().onSending(message);
        }
    }

    @Override
    public void onSent(Message message) {
        if (isDetailed()) {
            messages().onSent(message);
        }
    }

    // --- the log agent ---

    @Override
    public void onDurable(long number) {
        log.onDurable(number);
    }

    // --- the apply agent ---

    @Override
    public void onApplying(EntryRun run, long firstIndex, long lastIndex) {
        applyIsReported = isDetailed();
        if (applyIsReported) {
            applyingSinceNanos = clock.nanoTime();
            emitter.emit(new LogEvent.Applying(emitter.origin(), firstIndex, lastIndex, run.term()));
        }
    }

    @Override
    public void onApplied(EntryRun run, long index, byte[] result) {
        if (applyIsReported) {
            emitter.emit(new EntryEvent.Applied(emitter.origin(), index, run.term(), result.length));
        }
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        if (applyIsReported) {
            emitter.emit(new LogEvent.Applied(
                    emitter.origin(), firstIndex, lastIndex, run.term(), since(applyingSinceNanos)));
        }
    }

    // --- snapshots ---

    @Override
    public void onSnapshotBegun(LogPosition last) {
        takingSinceNanos = clock.nanoTime();
        emitter.emit(new SnapshotEvent.Creating(emitter.origin(), last.index(), last.term()));
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        if (stage == SnapshotStage.RESTORING) {
            restoringSinceNanos = clock.nanoTime();
        }
        Origin origin = emitter.origin();
        long index = snapshot.index();
        long term = snapshot.last().term();
        long size = snapshot.sizeBytes();
        emitter.emit(
                switch (stage) {
                    case TAKEN -> new SnapshotEvent.Created(origin, index, term, size, since(takingSinceNanos));
                    case RECEIVED -> new SnapshotEvent.Completed(origin, index, term, size, since(receivingSinceNanos));
                    case RESTORING -> new SnapshotEvent.Applying(origin, index, term, size);
                    case RESTORED -> new SnapshotEvent.Applied(origin, index, term, size, since(restoringSinceNanos));
                });
    }

    @Override
    public void onSnapshotFailed(Exception cause) {
        emitter.emit(new ProblemEvent.Warning(
                emitter.origin(), "snapshot", "the snapshot failed: " + cause.getMessage(), Map.of()));
    }
}
