package io.balsa.raft.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The command lines and health checks of three {@code kvstore server} processes with default settings. */
final class KvStoreServers {

    private static final int SIZE = 3;
    private static final String HOST = "127.0.0.1";

    private final List<Integer> ports = ProcessGroup.freePorts(2 * SIZE);
    private final List<ChildProcess> servers = new ArrayList<>();

    KvStoreServers(Workplace workplace, String label, Path jar) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int id = 1; id <= SIZE; id++) {
            peers.add(id + "=http://" + HOST + ":" + ports.get(id - 1));
        }
        for (int id = 1; id <= SIZE; id++) {
            List<String> arguments = List.of(
                    "server",
                    "--id=" + id,
                    "--listen=" + HOST + ":" + ports.get(id - 1),
                    "--http=" + HOST + ":" + clientAddress(id).getPort(),
                    "--peers=" + String.join(",", peers),
                    "--data=" + workplace.dir().resolve("data-" + id),
                    "--stop-with-stdin");
            servers.add(workplace.startJar(label + "-" + id, jar, arguments));
        }
    }

    /** The leader's client address, once all servers are ready. */
    InetSocketAddress awaitLeader() throws IOException, InterruptedException {
        return Polling.await("the servers to be ready", 100, () -> {
            Optional<InetSocketAddress> leader = Optional.empty();
            for (int id = 1; id <= SIZE; id++) {
                String health = health(id);
                if (!health.contains("\"ready\":true")) {
                    return Optional.empty();
                }
                if (health.contains("\"leaderId\":" + id)) {
                    leader = Optional.of(clientAddress(id));
                }
            }
            return leader;
        });
    }

    private String health(int id) throws IOException {
        servers.get(id - 1).checkAlive();
        try (Socket socket = new Socket()) {
            socket.connect(clientAddress(id));
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(Polling.TIMEOUT_SECONDS));
            socket.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (ConnectException e) {
            return "";
        }
    }

    private InetSocketAddress clientAddress(int id) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(SIZE + id - 1));
    }

    /** The CPU time of all servers so far. */
    double cpuMicros() {
        return ChildProcess.cpuTime(servers).toNanos() / 1e3;
    }
}
