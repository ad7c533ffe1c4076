package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Calibrates the real machine in a few tens of milliseconds: it sorts on every core, then syncs a file. Not thread-safe. */
public final class MachineCalibrator implements Calibrator {

    private static final int WARMUP_SORTS = 500;
    private static final int SORTS = 30;
    private static final int VALUES = 16_384;
    private static final int SYNCS = 20;
    private static final int BLOCK_BYTES = 4096;

    private final Path dir;
    private boolean warm;

    /** Syncs go to a temporary file in {@code dir}, which should be on the measured disk. */
    public MachineCalibrator(Path dir) {
        this.dir = dir;
    }

    @Override
    public Calibration calibrate() throws IOException {
        if (!warm) {
            sort(WARMUP_SORTS);
            warm = true;
        }
        double cpuMillis = IntStream.range(0, Machine.cores())
                .parallel()
                .mapToDouble(core -> sortMillis())
                .average()
                .orElseThrow();
        return new Calibration(cpuMillis, syncMicros());
    }

    /**
     * A thread's CPU time excludes other local processes and reported steal time, which have checks of their own. It
     * includes slow cores, and pauses that the hypervisor hides.
     */
    private static double sortMillis() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        sort(SORTS);
        return (threads.getCurrentThreadCpuTime() - start) / 1e6;
    }

    private static void sort(int times) {
        int[] values = new int[VALUES];
        for (int pass = 0; pass < times; pass++) {
            int next = 1;
            for (int i = 0; i < values.length; i++) {
                next = next * 1_664_525 + 1_013_904_223;
                values[i] = next;
            }
            Arrays.sort(values);
        }
    }

    /** The lower quartile, because single syncs also wait for the file's allocation or for a core. */
    private double syncMicros() throws IOException {
        Path file = Files.createTempFile(Files.createDirectories(dir), "balsa-calibration-", "");
        long[] nanos = new long[SYNCS];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
            for (int i = 0; i < SYNCS; i++) {
                long start = System.nanoTime();
                channel.write(block.clear(), 0);
                channel.force(false);
                nanos[i] = System.nanoTime() - start;
            }
        } finally {
            Files.delete(file);
        }
        Arrays.sort(nanos);
        return nanos[SYNCS / 4] / 1e3;
    }
}
