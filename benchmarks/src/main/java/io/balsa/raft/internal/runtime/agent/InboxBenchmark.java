package io.balsa.raft.internal.runtime.agent;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Requests put into the inbox of an agent, and taken out together, without the threads that do so in a node. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class InboxBenchmark {

    @Param({"1", "64", "1024"})
    private int batch = 1;

    private final Inbox<Object> inbox = new Inbox<>();
    private final Object request = new Object();

    /** One batch. */
    @Benchmark
    public List<Object> putAndTakeAll() {
        for (int i = 0; i < batch; i++) {
            inbox.put(request);
        }
        return inbox.takeAll();
    }
}
