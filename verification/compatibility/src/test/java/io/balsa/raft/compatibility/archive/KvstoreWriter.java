package io.balsa.raft.compatibility.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Writes the archives of a released {@code kvstore.jar}, with three processes. Its files are those of {@link ArchiveWriter}. */
final class KvstoreWriter implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final byte[] BINARY = {0, -1, 10, -128};
    private static final List<String> ROUNDS = List.of("snapshot", "tail");
    private static final List<String> KEYS = List.of("-bïnary", "-counter", "-deleted", "-swapped");

    private final Path jar;
    private final Path root;
    private final LocalCluster cluster;
    private final KvClient client;

    KvstoreWriter(Path jar, Path root) throws IOException {
        this.jar = jar;
        this.root = root;
        Path directory = Files.createDirectories(root.resolve(ArchiveKind.KVSTORE.fileName()));
        LocalCluster.Options options = LocalCluster.Options.of(ArchiveKind.KVSTORE.servers(), Duration.ofSeconds(5))
                .withExtras("--cluster", ArchiveCluster.NAME);
        cluster = new LocalCluster(directory, jar.toString(), options);
        client = new KvClient(cluster.clients(), PATIENCE, KvClient.UnknownOutcome.FAIL);
    }

    /** Leaves a snapshot and a log tail on each server, and kills it. */
    void write() throws IOException {
        cluster.startAll();
        sendRound("snapshot");
        Path export = Files.createDirectories(root.resolve(ArchiveKind.KVSTORE_EXPORT.fileName()))
                .resolve(Archive.BACKUP);
        for (long id = 1; id <= ArchiveKind.KVSTORE.servers(); id++) {
            awaitRound(id, "snapshot");
            request(clientOf(id), "POST", "/admin/snapshot", "");
        }
        ChildProcess.Result result = Launcher.java("-jar", jar.toString(), "snapshot", "--export", export.toString())
                .with("--cluster", cluster.client(1).toString())
                .run(root);
        assertThat(result.exitCode()).as(result.err()).isZero();
        sendRound("tail");
        writeAnswers(root);
        for (long id = 1; id <= ArchiveKind.KVSTORE.servers(); id++) {
            awaitRound(id, "tail");
        }
        for (long id = 1; id <= ArchiveKind.KVSTORE.servers(); id++) {
            cluster.process(id).destroyForcibly().onExit().join();
            Files.delete(cluster.logOf(id));
        }
    }

    /** Restarts the servers in place, because their stores name their ports. */
    void sendSequel(Path answers) throws IOException {
        cluster.startAll();
        request(client, "POST", "/kv/" + Kvstore.COUNTER + "/increment", "{\"by\": 1}");
        writeAnswers(answers);
    }

    /** Covers the encodings of put, delete, compare-and-set, increment, expire and batch. */
    private void sendRound(String round) {
        client.put(round + "-bïnary", BINARY);
        client.put(round + "-deleted", BINARY);
        client.delete(round + "-deleted");
        client.compareAndSet(round + "-counter", null, "30");
        request(client, "POST", "/kv/" + round + "-counter/increment", "{\"by\": 10}");
        request(client, "POST", "/kv/" + round + "-counter/expire", "{\"ttlMillis\": 3600000}");
        request(client, "POST", "/batch", """
                {"commands": [{"op": "increment", "key": "%s-counter", "by": 2}]}""".formatted(round));
        client.compareAndSet(round + "-swapped", null, "last");
    }

    private void awaitRound(long id, String round) {
        ArchiveCluster.await(() -> clientOf(id).getLocal(round + "-swapped").isPresent());
    }

    /** The export has only the first round, which the second does not change. */
    private void writeAnswers(Path directory) throws IOException {
        Files.write(ArchiveWriter.answersOf(directory, ArchiveKind.KVSTORE), answers(ROUNDS));
        Files.write(ArchiveWriter.answersOf(directory, ArchiveKind.KVSTORE_EXPORT), answers(ROUNDS.subList(0, 1)));
    }

    private List<String> answers(List<String> rounds) {
        return rounds.stream()
                .flatMap(round -> KEYS.stream().map(round::concat))
                .flatMap(key ->
                        client.get(key).map(value -> "0 state: " + Kvstore.line(key, value, expires(key))).stream())
                .toList();
    }

    private boolean expires(String key) {
        return request(client, "GET", "/kv/" + URLEncoder.encode(key, UTF_8) + "/ttl", "")
                        .path("ttlMillis")
                        .asLong(0)
                > 0;
    }

    private KvClient clientOf(long id) {
        return new KvClient(List.of(cluster.client(id)), PATIENCE, KvClient.UnknownOutcome.FAIL);
    }

    private static JsonNode request(KvClient client, String method, String path, String body) {
        HttpAnswer answer = client.ask(method, path, Texts.bytes(body));
        assertThat(answer.status()).as("%s %s", method, path).isEqualTo(200);
        return answer.json();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
