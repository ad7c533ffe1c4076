package io.balsa.raft.replay;

import static io.balsa.raft.replay.ListServer.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.replay.ListServer.Store;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two replicas and a witness run as processes with TLS, and are killed in turn under load. The model is what the client was told. */
@DisplayName("RecoveryPointDrillTest: A backup and the witness's directory bring back every acknowledged write")
@Timeout(300)
class RecoveryPointDrillTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int WRITERS = 16;
    private static final int WRITES_PER_STEP = 300;

    private record Acknowledged(long id, long index, int position) {}

    @TempDir
    Path directory;

    private final List<ChildProcess> processes = new ArrayList<>();
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private List<Integer> ports = List.of(); // three for peers, three for clients, two for the new cluster

    @BeforeEach
    void createCredentials() throws IOException, GeneralSecurityException {
        ports = Ports.free(8);
        Files.writeString(directory.resolve("secret"), "a secret that only this test's nodes share");
        Path keys = directory.resolve("tls.p12");
        Launcher.keytool(keys, "password", "-genkeypair -alias tls -keyalg EC -dname CN=bank -ext SAN=ip:127.0.0.1");
        KeyStore store = KeyStore.getInstance(keys.toFile(), "password".toCharArray());
        pem("tls.crt", "CERTIFICATE", store.getCertificate("tls").getEncoded());
        pem(
                "tls.key",
                "PRIVATE KEY",
                store.getKey("tls", "password".toCharArray()).getEncoded());
    }

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
    }

    @Tag("long")
    @Test
    void inMemory() throws IOException {
        drill(Store.MEMORY);
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource(names = {"SQLITE", "ROCKSDB"})
    void inADatabase(Store store) throws IOException {
        drill(store);
    }

    private void drill(Store store) throws IOException {
        destroyUnderLoad(store);
        List<Acknowledged> all = acknowledged.stream()
                .sorted(Comparator.comparingLong(Acknowledged::index))
                .toList();
        Acknowledged stop = all.get(all.size() - WRITES_PER_STEP / 2);

        try (ListServer control = restore(store, "control", "")) {
            assertThat(control.read().size()).isLessThan(all.size() - WRITES_PER_STEP);
        }
        try (ListServer part = restore(store, "part", " --replay @old3/raft --to-index " + stop.index())) {
            assertHolds(part.read(), all.subList(0, all.indexOf(stop) + 1));
            assertThat(part.read()).hasSize(stop.position() + 1);
        }
        try (ListServer archived = restoreFrom("@archive", store, "archived", "")) {
            List<Long> list = archived.read();
            assertThat(list.size()).isGreaterThanOrEqualTo(2 * WRITES_PER_STEP);
            assertHolds(
                    list,
                    all.stream().filter(write -> write.position() < list.size()).toList());
        }
        try (ListServer both = restoreFrom("@archive", store, "both", " --replay @old3/raft")) {
            assertHolds(both.read(), all);
        }
        try (ListServer first = restore(store, "new1", " --replay @old3/raft");
                ListServer second = new ListServer(
                        store,
                        directory.resolve("new2"),
                        2,
                        ports.get(7),
                        node -> node.member(1, url(ports.get(6))).join())) {
            assertHolds(first.read(), all);
            assertThat(first.node.status().term()).isGreaterThan(1_000_000);

            first.node.membership().addLearner(2, url(ports.get(7))).join();
            long index = first.node.propose(new byte[Long.BYTES]).join().index();
            await().until(() -> second.node.status().appliedIndex() >= index);
            assertThat(second.read()).isEqualTo(first.read());
        }
    }

    private void destroyUnderLoad(Store store) throws IOException {
        for (int id = 1; id <= 3; id++) {
            processes.add(Launcher.java("-Djava.io.tmpdir=" + directory)
                    .mainClass(ListServer.class)
                    .with(words((id == 3 ? Store.WITNESS : store) + " @old" + id + " " + id + " " + ports.get(2 + id)))
                    .with(ports.stream().map(String::valueOf).toList())
                    .start(directory, "node-" + id));
        }
        processes.forEach(process -> process.awaitLines(1, "serving"));
        String cluster = " --tls-authorities @tls.crt --cluster " + url(ports.get(3)) + "," + url(ports.get(4));
        try (RaftClient client = RaftClient.builder()
                .cluster("bank")
                .seeds(url(ports.get(3)), url(ports.get(4)))
                .tls(ListServer.certificateIn(directory))
                .timeout(PATIENCE)
                .build()) {
            write(client, 100).join();
            String witnessFirst = cluster.replace("--cluster ", "--cluster " + url(ports.get(5)) + ",");
            ChildProcess archive = Launcher.java()
                    .mainClass(BalsaMain.class)
                    .with(words("archive @archive" + witnessFirst))
                    .start(directory, "archive");
            processes.add(archive);
            awaitMark();
            for (int i = 0; i < WRITERS; i++) {
                keepWriting(client);
            }
            awaitWrites();
            balsa("backup @bank.backup" + cluster);
            awaitWrites();
            write(client, 900_000).join();
            awaitMark();
            awaitMark(); // the first may predate the large command
            balsa("snapshot --tls-authorities @tls.crt --cluster " + url(ports.get(5)));
            processes.get(0).kill();
            awaitWrites(); // from here on, every quorum includes the witness
            processes.get(1).kill();
            processes.get(2).kill();
            archive.kill();
        }
        Directories.delete(directory.resolve("old1"));
        Directories.delete(directory.resolve("old2"));
    }

    private void keepWriting(RaftClient client) {
        var _ = write(client, 100).thenRunAsync(() -> keepWriting(client));
    }

    private CompletableFuture<Void> write(RaftClient client, int bytes) {
        long id = ids.incrementAndGet();
        return client.group(0)
                .propose(ByteBuffer.allocate(bytes).putLong(id).array())
                .thenAccept(applied -> acknowledged.add(
                        new Acknowledged(id, applied.index(), (int) ListServer.number(applied.result()))));
    }

    private void awaitMark() {
        File times = directory.resolve("archive/generation-000000001/times").toFile();
        long bytes = times.length();
        await().until(() -> times.length() > bytes);
    }

    private void awaitWrites() {
        int goal = acknowledged.size() + WRITES_PER_STEP;
        await().until(() -> acknowledged.size() >= goal);
    }

    private ListServer restore(Store store, String home, String options) throws IOException {
        return restoreFrom("@bank.backup", store, home, options);
    }

    private ListServer restoreFrom(String source, Store store, String home, String options) throws IOException {
        String address = url(ports.get(6));
        balsa("restore " + source + " --data @" + home + "/raft --id 1 --address " + address + options);
        ListServer server =
                new ListServer(store, directory.resolve(home), 1, ports.get(6), node -> node.member(1, address));
        await().until(() -> server.node.status().isLeader());
        return server;
    }

    private static void assertHolds(List<Long> list, List<Acknowledged> writes) {
        assertThat(list.stream().distinct().count()).isEqualTo(list.size());
        assertThat(writes.stream()
                        .filter(write -> write.position() >= list.size() || list.get(write.position()) != write.id()))
                .as("lost writes")
                .isEmpty();
    }

    private void balsa(String line) {
        InProcess.run(BalsaMain.commandLine(), words(line)).succeeded();
    }

    /** A word that begins with {@code @} names a file in the test's directory. */
    private List<String> words(String line) {
        return Stream.of(line.split(" ", -1))
                .map(word -> word.startsWith("@")
                        ? directory.resolve(word.substring(1)).toString()
                        : word)
                .toList();
    }

    private void pem(String file, String label, byte[] bytes) throws IOException {
        Files.writeString(
                directory.resolve(file),
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END "
                        + label + "-----\n");
    }
}
