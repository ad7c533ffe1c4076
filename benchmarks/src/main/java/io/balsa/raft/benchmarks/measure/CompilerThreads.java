package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads the CPU time of a HotSpot process's JIT compiler threads. The JVM's own {@code CompilationMXBean} reports elapsed
 * time, which includes the waits for a core. Not thread-safe.
 */
public final class CompilerThreads {

    private final Path threads;
    private final Set<Path> otherThreads = new HashSet<>(); // a peer has over a thousand, so each is read only once
    private final Map<Long, Double> secondsByThread = new HashMap<>();

    /** The compiler threads of the process with this directory in {@code /proc}. */
    public CompilerThreads(Path process) {
        threads = process.resolve("task");
    }

    /** The total so far, including threads that have ended since an earlier call; NaN if none was ever found. */
    public double cpuSeconds() throws IOException {
        for (Path directory : Task.directories(threads)) {
            if (!otherThreads.contains(directory)) {
                Task.read(directory).ifPresent(thread -> {
                    if (thread.name().contains("CompilerThre")) { // Linux truncates names to 15 characters
                        secondsByThread.put(thread.id(), thread.cpuSeconds());
                    } else if (!thread.name().equals("java")) { // a new thread has that name until it sets its own
                        otherThreads.add(directory);
                    }
                });
            }
        }
        return secondsByThread.values().stream().reduce(Double::sum).orElse(Double.NaN);
    }
}
