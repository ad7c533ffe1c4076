package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads how long CPU quotas have throttled this process's control group, under cgroup v1 or v2. */
final class Cgroups {

    private Cgroups() {}

    /** The total over the group and its ancestors, since each may have a quota; zero without control groups. */
    static double throttledSeconds(Path root) throws IOException {
        double seconds = 0;
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3); // id, controllers, path
            if (fields[1].isEmpty() || List.of(fields[1].split(",", -1)).contains("cpu")) {
                Path mount = root.resolve("sys/fs/cgroup").resolve(fields[1]);
                for (Path group = mount.resolve(fields[2].substring(1));
                        group != null && group.startsWith(mount);
                        group = group.getParent()) {
                    seconds += ofGroup(group);
                }
            }
        }
        return seconds;
    }

    private static double ofGroup(Path group) throws IOException {
        for (String line : lines(group.resolve("cpu.stat"))) {
            String[] fields = line.split(" ", 2);
            if (fields[0].equals("throttled_usec")) {
                return Double.parseDouble(fields[1]) / 1e6;
            }
            if (fields[0].equals("throttled_time")) {
                return Double.parseDouble(fields[1]) / 1e9;
            }
        }
        return 0;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
    }
}
