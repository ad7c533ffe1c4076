package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.Directories;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.text.Numbers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs three hosts in this process and spreads keys over their groups by hash. The number of shards is fixed, and no operation
 * spans two of them.
 */
@Command(
        name = "sharded-store",
        mixinStandardHelpOptions = true,
        description =
                "Runs a hash-sharded store on three hosts with temporary files. Writes keys, stops a host and reads them back.")
final class ShardedStore implements Callable<Integer> {

    private static final int KEYS = 1000;
    private static final int MAX_SHARDS = 10_000;

    @Option(names = "--shards", paramLabel = "N", description = "The number of Raft groups (default: 16).")
    private int shards = 16;

    @Option(
            names = "--no-self-test",
            description = "Keep running, and take KEY=VALUE or KEY lines from standard input.")
    private boolean interactive;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final List<ShardServer> servers = new CopyOnWriteArrayList<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ShardedStore())
                .registerConverter(int.class, Numbers::parseInt)
                .setParameterExceptionHandler((error, _) -> {
                    System.err.println("sharded-store: " + error.getMessage() + "; see sharded-store --help");
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(args));
    }

    @Override
    public Integer call() throws IOException {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new ParameterException(spec.commandLine(), "--shards must be 1 to " + MAX_SHARDS);
        }
        Path directory = Files.createTempDirectory("sharded-store-");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(directory)));
        start(directory);
        String[] seeds = servers.stream()
                .map(server -> server.endpoint().uri().toString())
                .toArray(String[]::new);
        System.out.println("Started " + shards + " shards on " + servers.size() + " hosts");
        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, seeds)) {
            return interactive ? serveInput(client, seeds[0]) : selfTest(client);
        }
    }

    private void start(Path directory) {
        for (long id = 1; id <= 3; id++) {
            servers.add(ShardServer.start(
                    id, SharedFileStorage.open(directory.resolve("host-" + id)), RaftConfig.defaults()));
        }
        List<Member> voters = servers.stream().map(ShardServer::member).toList();
        List<CompletableFuture<RaftNode>> replicas = new ArrayList<>();
        for (int group = 0; group < shards; group++) {
            for (ShardServer server : servers) {
                replicas.add(server.host().create(group, voters));
            }
        }
        replicas.forEach(CompletableFuture::join); // only now, so that the queued creations share their syncs
    }

    /** The hash and the number of shards must be the same in every client, for as long as the data lives. */
    private int shardOf(String key) {
        CRC32C hash = new CRC32C();
        hash.update(key.getBytes(UTF_8));
        return (int) (hash.getValue() % shards);
    }

    private CompletableFuture<Applied> put(RaftClient client, String key, String value) {
        return client.group(shardOf(key)).propose((key + "=" + value).getBytes(UTF_8));
    }

    private CompletableFuture<String> get(RaftClient client, String key) {
        return client.group(shardOf(key))
                .read(ReadPolicy.LINEARIZABLE, key.getBytes(UTF_8))
                .thenApply(value -> new String(value, UTF_8));
    }

    private int selfTest(RaftClient client) {
        List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> "key-" + i).toList();
        List<CompletableFuture<Applied>> writes =
                keys.stream().map(key -> put(client, key, "value of " + key)).toList();
        writes.forEach(CompletableFuture::join);
        System.out.println("Wrote " + KEYS + " keys to "
                + keys.stream().map(this::shardOf).distinct().count() + " shards");

        servers.forEach(server -> server.host().balanceLeaders().join());
        System.out.println("Leaders per host: "
                + servers.stream()
                        .map(server -> server.host().status().leaders())
                        .toList());

        servers.remove(0).close();
        List<CompletableFuture<Boolean>> reads = keys.stream()
                .map(key -> get(client, key).thenApply(("value of " + key)::equals))
                .toList();
        long correct = reads.stream().filter(CompletableFuture::join).count();
        System.out.println("Stopped host 1 and read " + correct + " of " + KEYS + " keys back");
        return correct == KEYS ? 0 : 1;
    }

    private int serveInput(RaftClient client, String address) throws IOException {
        System.out.println("Live page: " + address + "/ui/");
        System.out.println("Try: java -jar raft-cli/target/balsa.jar status --cluster " + address);
        System.out.println("Type KEY=VALUE or KEY");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] parts = line.split("=", 2);
            CompletableFuture<String> result = parts.length == 2
                    ? put(client, parts[0], parts[1]).thenApply(applied -> "committed at index " + applied.index())
                    : get(client, parts[0]);
            System.out.println("shard " + shardOf(parts[0]) + ": "
                    + result.exceptionally(Throwable::getMessage).join());
        }
        return 0;
    }

    private void stop(Path directory) {
        servers.forEach(ShardServer::close);
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
