package io.balsa.raft.remote;

import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Up to six node processes with 128 MiB of heap each. The first three bootstrap the cluster. */
final class AccountProcesses implements AutoCloseable {

    private static final int NODES = 6;

    private final Path directory;
    private final List<Integer> ports = Ports.free(2 * NODES);
    private final Map<Integer, ChildProcess> running = new TreeMap<>();

    AccountProcesses(Path directory) throws IOException {
        this.directory = directory;
    }

    /** Takes the id, directory, peer port, client port and the ids and addresses of members. Ends with its parent. */
    public static void main(String[] args) throws IOException {
        int id = Integer.parseInt(args[0]);
        RaftNode.Builder builder = Account.node(id, Path.of(args[1]), Integer.parseInt(args[2]));
        for (int i = 4; i < args.length; i += 2) {
            builder.member(Long.parseLong(args[i]), args[i + 1]);
        }
        try (RaftNode node = (id > 3 ? builder.join() : builder).build();
                RaftEndpoint endpoint = RaftEndpoint.builder(node)
                        .listen("127.0.0.1:" + args[3])
                        .admin()
                        .start()) {
            node.start();
            System.out.println("serving " + endpoint.uri());
            System.in.readAllBytes();
        }
    }

    void start(int... ids) throws IOException {
        for (int id : ids) {
            Launcher node = Launcher.jdkTool(
                            "java", "-Xmx128m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1")
                    .with("-Dbalsa.log=INFO")
                    .mainClass(
                            AccountProcesses.class,
                            "" + id,
                            directory.resolve("node" + id).toString())
                    .with("" + ports.get(id - 1), "" + endpoint(id).getPort());
            for (int member = 1; member <= Math.max(3, id - 1); member++) {
                node.with("" + member, peerAddress(member));
            }
            running.put(id, node.start(directory, "node" + id));
        }
        for (int id : ids) {
            running.get(id).awaitLines(1, "serving");
        }
    }

    String output(int id) {
        return running.get(id).output() + running.get(id).log();
    }

    String peerAddress(int id) {
        return "http://127.0.0.1:" + ports.get(id - 1);
    }

    URI endpoint(int id) {
        return URI.create("http://127.0.0.1:" + ports.get(NODES + id - 1));
    }

    Set<Integer> ids() {
        return running.keySet();
    }

    void kill(int id) {
        running.remove(id).kill();
    }

    @Override
    public void close() {
        List.copyOf(ids()).forEach(this::kill);
    }
}
