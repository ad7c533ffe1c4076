package io.balsa.raft.benchmarks;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventFormat;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLoggers;
import io.balsa.raft.event.EventType;
import io.balsa.raft.event.LogEvent;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The cost of an event to the emitting thread, disabled or logged as JSON. The logger drains each burst of a thousand
 * outside the measurement, so none is dropped.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class EventBenchmark {

    /** The logger's minimum level. The event's level is DEBUG, so INFO disables the event. */
    @Param({"INFO", "DEBUG"})
    private EventLevel level = EventLevel.INFO;

    private static final int AT_A_TIME = 1000;

    private final EventEmitter emitter = new EventEmitter(NodeId.of(1));
    private final AtomicLong written = new AtomicLong();
    private long index;

    /** Counts the lines, each of which comes in one call. */
    private final class Counter extends OutputStream {
        @Override
        public void write(int b) {
            throw new AssertionError("a line is written at once");
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            written.incrementAndGet();
        }
    }

    /** Lets a logger write JSON to nowhere. */
    @Setup
    public void listen() {
        emitter.add(EventLoggers.lines(level, EventFormat.json(), new Counter()));
    }

    /** Waits until the logger has written every emitted event. */
    @Setup(Level.Invocation)
    public void awaitWritten() {
        while (level == EventLevel.DEBUG && written.get() < index) {
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(20));
        }
    }

    /** Ends the logger. */
    @TearDown
    public void close() {
        emitter.close();
    }

    /** Emits events as a node does: it creates an event only if a logger wants that type. */
    @Benchmark
    @OperationsPerInvocation(AT_A_TIME)
    public long event() {
        for (int i = 0; i < AT_A_TIME; i++) {
            index++;
            if (emitter.emits(EventType.LOG_COMMITTING)) {
                emitter.emit(new LogEvent.Committing(emitter.origin(), index, 1));
            }
        }
        return index;
    }
}
