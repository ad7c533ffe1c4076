package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A process or thread, as Linux describes it in a {@code stat} file.
 *
 * @param reapedSeconds the CPU time of its children that have ended
 */
record Task(long id, String name, long parent, boolean isKernelThread, double cpuSeconds, double reapedSeconds) {

    /** The unit of the times in {@code /proc}, on all current platforms. */
    static final double TICKS_PER_SECOND = 100;

    private static final long KERNEL_THREAD_FLAG = 0x0020_0000;

    /** The directories of the tasks in {@code /proc} or {@code /proc/PID/task}; empty if there is no such directory. */
    static List<Path> directories(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(dir ->
                            Character.isDigit(dir.getFileName().toString().charAt(0)))
                    .toList();
        }
    }

    /** Empty if the task has ended, or is hidden from this user. */
    static Optional<Task> read(Path directory) {
        String line;
        try {
            line = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return Optional.empty();
        }
        int nameEnd = line.lastIndexOf(')');
        if (nameEnd < 0) {
            return Optional.empty();
        }
        // After the name, field 1 is the parent, 6 the flags, and 11 to 14 are utime, stime, cutime and cstime.
        String[] fields = line.substring(nameEnd + 2).strip().split(" ", -1);
        return Optional.of(new Task(
                Long.parseLong(line.substring(0, line.indexOf(' '))),
                line.substring(line.indexOf('(') + 1, nameEnd),
                Long.parseLong(fields[1]),
                (Long.parseLong(fields[6]) & KERNEL_THREAD_FLAG) != 0,
                (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND,
                (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_SECOND));
    }
}
