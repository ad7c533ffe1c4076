package io.balsa.raft.benchmarks.cluster;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** The emulated network in which {@code benchmarks/network/run} has started this process. */
public record Network(String profile, long linkPid) {

    /** Empty on plain loopback. */
    public static Optional<Network> current() {
        return Optional.ofNullable(System.getenv("BENCHMARK_NETWORK"))
                .map(profile -> new Network(profile, Long.parseLong(System.getenv("BENCHMARK_LINK_PID"))));
    }

    /** Makes packets to these ports share the profile's bandwidth. At first, no port is limited. */
    void limit(List<Integer> ports) throws IOException {
        for (int port : ports) {
            table().put(port, 1);
        }
    }

    /** The array {@code limited} in {@code link.c}. */
    private LongBuffer table() throws IOException {
        Path table = Path.of("/proc", String.valueOf(linkPid), "fd", "3");
        try (FileChannel file = FileChannel.open(table, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return file.map(FileChannel.MapMode.READ_WRITE, 0, file.size())
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }
}
