package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.event.EntryEvent;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.LogEvent;
import io.balsa.raft.event.RoleEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.storage.EntryRun;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Emits append and commit events. Runs on the consensus thread, except {@link #onDurable} on the log thread. */
final class LogEvents {

    /** The entries and term change of a Ready that is not durable yet. */
    private record Write(long number, long first, long last, long oldTerm, long newTerm, long nanos) {}

    /** The append time of a run, for its commit latency. */
    private record Arrival(long last, long nanos) {}

    /** Older runs are not timed. */
    private static final int MAX_ARRIVALS = 4096;

    private final EventEmitter emitter;
    private final Clock clock;
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Deque<Arrival> arrivals = new ArrayDeque<>(0);
    private long writtenTerm;
    private long commitIndex;
    private volatile long lastQueuedNumber;
    private long durableNumber; // log agent only

    LogEvents(EventEmitter emitter, Clock clock) {
        this.emitter = emitter;
        this.clock = clock;
    }

    void begin(RaftCore core) {
        writtenTerm = core.currentTerm();
        commitIndex = core.commitIndex();
    }

    void onReady(Ready ready) {
        boolean detailed = emitter.emits(EventLevel.DEBUG);
        long nowNanos = detailed ? clock.nanoTime() : 0;
        long term = ready.hardState().isPresent() ? ready.hardState().get().currentTerm() : writtenTerm;
        List<EntryRun> entries = detailed ? ready.entries() : List.of();
        if (!entries.isEmpty() || (term != writtenTerm && emitter.emits(EventLevel.INFO))) {
            writes.add(writeOf(ready.number(), entries, term, nowNanos));
            lastQueuedNumber = ready.number();
        }
        writtenTerm = term;
        if (detailed) {
            entries.forEach(run -> onReceived(run, nowNanos));
        }
        if (ready.commitIndex() > commitIndex) {
            if (detailed) {
                onCommitted(ready, nowNanos);
            }
            commitIndex = ready.commitIndex();
        }
    }

    private Write writeOf(long number, List<EntryRun> entries, long term, long nowNanos) {
        if (entries.isEmpty()) {
            return new Write(number, 0, -1, writtenTerm, term, nowNanos);
        }
        long first = entries.getFirst().firstIndex();
        long last = entries.getLast().lastIndex();
        emitter.emit(new LogEvent.Appending(emitter.origin(), last - first + 1, first, last));
        return new Write(number, first, last, writtenTerm, term, nowNanos);
    }

    private void onReceived(EntryRun run, long nowNanos) {
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            emitter.emit(new EntryEvent.Received(emitter.origin(), index, run.term(), run.payloadBytes(index)));
        }
        arrivals.removeIf(arrival -> arrival.last >= run.firstIndex()); // these entries take their place
        arrivals.add(new Arrival(run.lastIndex(), nowNanos));
        if (arrivals.size() > MAX_ARRIVALS) {
            arrivals.remove();
        }
    }

    private void onCommitted(Ready ready, long nowNanos) {
        long now = ready.commitIndex();
        long count = now - commitIndex;
        emitter.emit(new LogEvent.Committing(emitter.origin(), now, count));
        for (EntryRun run : ready.committed()) {
            long from = Math.max(run.firstIndex(), commitIndex + 1);
            for (long index = from; index <= Math.min(run.lastIndex(), now); index++) {
                emitter.emit(new EntryEvent.Committed(emitter.origin(), index, run.term()));
            }
        }
        long since = nowNanos;
        while (!arrivals.isEmpty() && arrivals.element().last <= now) {
            since = arrivals.remove().nanos;
        }
        emitter.emit(new LogEvent.Committed(emitter.origin(), now, count, Duration.ofNanos(nowNanos - since)));
    }

    /** Readies up to this number are durable. */
    void onDurable(long number) {
        boolean mayHaveWrites = lastQueuedNumber > durableNumber;
        durableNumber = number;
        if (!mayHaveWrites) {
            return;
        }
        for (Write write = writes.peek(); write != null && write.number <= number; write = writes.peek()) {
            writes.remove();
            if (write.newTerm != write.oldTerm) {
                emitter.emit(new RoleEvent.TermChanged(emitter.origin(), write.oldTerm, write.newTerm));
            }
            long count = write.last - write.first + 1;
            if (count > 0) {
                Duration duration = Duration.ofNanos(clock.nanoTime() - write.nanos);
                emitter.emit(new LogEvent.Appended(emitter.origin(), count, write.first, write.last, duration));
            }
        }
    }
}
