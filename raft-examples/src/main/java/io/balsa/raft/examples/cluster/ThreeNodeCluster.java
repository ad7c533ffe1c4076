package io.balsa.raft.examples.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.Directories;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts three servers in this process, then runs a self-test or writes lines from standard input. */
@Command(
        name = "three-node-cluster",
        mixinStandardHelpOptions = true,
        description = "Runs three nodes in one process. Exits with 0 if the self-test passes, otherwise 1.")
final class ThreeNodeCluster implements Callable<Integer> {

    private static final int ATTEMPTS = 5;

    @Option(names = "--no-self-test", description = "Skip the self-test and write NAME=TEXT lines from standard input.")
    private boolean interactive;

    public static void main(String[] args) {
        System.exit(new CommandLine(new ThreeNodeCluster()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("three-node-cluster-");
        try (Cluster<Texts> cluster = new Cluster<>()) {
            start(cluster, directory);
            return interactive ? writeInputLines(cluster) : new SelfTest(cluster).run() ? 0 : 1;
        } finally {
            Directories.delete(directory);
        }
    }

    /** Starts three servers that are connected over HTTP and keep their files below the directory. */
    static void start(Cluster<Texts> cluster, Path directory) {
        SortedMap<Long, HttpTransport> transports = new TreeMap<>();
        for (long id = 1; id <= 3; id++) {
            HttpTransport transport =
                    HttpTransport.builder().listen("127.0.0.1:0").build();
            transport.bind(); // takes a free port now, because the other members need the address
            transports.put(id, transport);
        }
        transports.forEach((id, transport) -> {
            RaftNode.Builder builder = RaftNode.builder()
                    .cluster("three")
                    .id(id)
                    .storage(FileStorage.open(directory.resolve("server-" + id)))
                    .transport(transport);
            transports.forEach((member, other) -> builder.member(member, "http://" + other.address()));
            cluster.add(builder, new Texts()).node().start();
        });
    }

    /** Writes through the current leader. The write is idempotent, so it is retried even if its outcome is unknown. */
    static Applied write(Cluster<Texts> cluster, String name, String text)
            throws InterruptedException, ExecutionException {
        for (int attempt = 1; ; attempt++) {
            try {
                return cluster.leader()
                        .node()
                        .propose(Texts.command(name, text))
                        .get();
            } catch (ExecutionException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static int writeInputLines(Cluster<Texts> cluster)
            throws IOException, InterruptedException, ExecutionException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        System.out.println("Type NAME=TEXT");
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] nameAndText = line.split("=", 2);
            if (nameAndText.length == 2) {
                long index = write(cluster, nameAndText[0], nameAndText[1]).index();
                System.out.println("committed at index " + index);
            } else {
                System.out.println("Expected NAME=TEXT.");
            }
        }
        return 0;
    }
}
