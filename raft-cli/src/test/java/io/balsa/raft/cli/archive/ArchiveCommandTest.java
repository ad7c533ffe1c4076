package io.balsa.raft.cli.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.ClientTls;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code archive} and {@code restore} with a real node, which serves HTTPS and needs a token. */
@Timeout(180)
class ArchiveCommandTest {

    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final String PEER = "http://127.0.0.1:1"; // a LocalNetwork never dials it

    @TempDir
    static Path secrets;

    private static SSLContext tls;

    @TempDir
    private Path directory;

    private final Nodes nodes = new Nodes("shop");
    private ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private Path archive;
    private RaftNode node;
    private int restores;

    @BeforeAll
    static void createCredentials() throws Exception {
        Path file = secrets.resolve("keys");
        Launcher.keytool(
                file,
                new String(PASSWORD),
                "-genkeypair -alias server -keyalg EC -dname CN=server -ext san=ip:127.0.0.1");
        KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD);
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, PASSWORD);
        tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        String certificate = Base64.getMimeEncoder()
                .encodeToString(keys.getCertificate("server").getEncoded());
        Files.writeString(
                secrets.resolve("ca"), "-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n");
        for (String right : List.of("read", "admin")) {
            Files.writeString(secrets.resolve(right), right + "-0123456789abcdef");
        }
    }

    @BeforeEach
    void start() {
        archive = directory.resolve("archive");
        node = startNode(directory.resolve("data"));
        serve(RaftEndpoint.builder(node).admin());
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopArchive();
        endpoints.forEach(RaftEndpoint::close);
        nodes.close();
    }

    @Test
    void aMistakeIsUndoneByARestoreToTheTimeBeforeIt() throws Exception {
        Future<ChildProcess.Result> running = threads.submit(() -> archiveAs("admin"));
        awaitMark(0);
        long good = increment(20);
        awaitMark(good);
        Instant before = Instant.now();
        await().until(() -> Instant.now().isAfter(before.plusMillis(2)));
        awaitMark(increment(5));

        assertThat(archiveAs("admin").exitedWith(1).err()).contains("another process writes");
        assertThat(balsa("archive", "check", archive).succeeded().out())
                .contains("generation-000000001: backup at index");
        assertThat(running).isNotDone();
        stopArchive();
        long last = increment(3);
        nodes.stop(1);

        assertThat(OtherUsers.readableIn(directory)).isEmpty();
        balsa("archive", "check", archive, "--verify").succeeded();
        assertThat(balsa("archive", "check", archive, "--max-age", "1ms")
                        .exitedWith(1)
                        .err())
                .contains("is stale");
        assertThat(restoredCount("--to-time", before)).isEqualTo(20);
        assertThat(restoredCount("--to-time", before, "--replay", directory.resolve("data")))
                .isEqualTo(20);
        assertThat(restoredCount("--to-index", good - 1)).isEqualTo(19);
        assertThat(restoredCount()).isEqualTo(25);
        assertThat(restoredCount("--replay", directory.resolve("data"))).isEqualTo(28);
        assertRefused("the earliest time that it can restore is 2", "--to-time", before.minusSeconds(3600));
        assertRefused("was not following", "--to-time", before.plusSeconds(3600));
        assertRefused("a time and a zone", "--to-time", "2027-01-05T10:15:00");
        assertRefused("no intact backup at or before index 0", "--to-index", 0);
        assertRefused("the entries end at", "--to-index", last);
        assertRefused("excludes --to-index", "--to-index", good, "--to-time", before);

        serve(RaftEndpoint.builder(startNode(directory.resolve("restored-1"))).admin());
        assertThat(archiveAs("admin").exitedWith(1).err()).contains("keep this archive and begin another");
    }

    @Test
    @Tag("long")
    void anAbsentArchiveHoldsNothingBackAndItsGapHeals() throws Exception {
        var unused = threads.submit(() -> archiveAs("admin"));
        awaitMark(0);
        long archived = increment(2);
        awaitMark(archived);
        stopArchive();
        node.snapshots().thresholds(1_000_000, 1 << 30, 0);
        increment(30);
        node.snapshots().trigger().join();
        URI server = endpoints.get(0).uri();
        AdminClient admin = AdminClient.builder()
                .servers(List.of(server))
                .tls(ClientTls.trusting(secrets.resolve("ca")))
                .token("admin-0123456789abcdef")
                .build();
        long term = node.status().term();
        await().until(() -> admin.log(server, new LogPosition(archived, term)).status() == LogPage.Status.GONE);

        long afterGap = increment(2);
        assertThat(admin.log(server, new LogPosition(afterGap - 1, term + 1)).status())
                .isEqualTo(LogPage.Status.CONFLICT);
        unused = threads.submit(() -> archiveAs("admin"));
        awaitMark(afterGap);
        awaitMark(increment(1));
        stopArchive();
        nodes.stop(1);

        ChildProcess.Result check = balsa("archive", "check", archive).exitedWith(1);
        assertThat(check.out()).contains("GAP: only the next backup is known to cover the entries " + (archived + 1));
        assertThat(check.err()).contains("recent gap");
        balsa("archive", "check", archive, "--gap-age", "0s").succeeded();
        assertThat(restoredCount()).isEqualTo(35);
        assertThat(restoredCount("--to-index", archived)).isEqualTo(2);
        assertRefused("are missing", "--to-index", archived + 5);
        Files.writeString(archive.resolve("generation-000000002/base.backup"), "rot", StandardOpenOption.APPEND);
        assertThat(balsa("archive", "check", archive, "--verify").exitedWith(1).err())
                .contains("generation-000000002 is corrupt");
        assertRefused("are missing");
    }

    @Test
    @Tag("long")
    void whatCannotBeArchivedIsRefused() throws Exception {
        assertThat(archiveAs("read").exitedWith(1).err()).contains("needs the ADMIN right");
        assertThat(balsa("archive", archive, "--cluster", "127.0.0.1:1", "--poll", "2s")
                        .exitedWith(2)
                        .err())
                .contains("at most 1s");
        assertThat(balsa("archive", archive, "--cluster", "127.0.0.1:1", "--keep", "1m")
                        .exitedWith(2)
                        .err())
                .contains("--keep must be at least --base-every");
        assertThat(balsa("archive", "check", archive).exitedWith(1).err()).contains("never caught up");
        assertThat(balsa("archive", "check", directory).exitedWith(1).err()).contains("there is no archive");
        assertRefused("no intact backup");

        serve(RaftEndpoint.builder(node)); // replies 404
        assertThat(archiveAs("admin").exitedWith(1).err()).contains("needs the admin routes");
        serve(RaftEndpoint.builder(nodes.start(nodes.hostBuilder(2).stateMachines(group -> new Counter())))
                .admin());
        assertThat(archiveAs("admin").exitedWith(1).err()).contains("is a multi-group host");
        assertThat(Archive.reading(archive).disk().list()).containsExactlyInAnyOrder("archive.lock", "base-every");

        archive = directory.resolve("data");
        assertThat(archiveAs("admin").exitedWith(1).err()).contains("neither empty nor an archive");
    }

    @Test
    @Tag("long")
    void aWrapperThatDoesNotForwardTheLogIsRefused() {
        SnapshotAdmin snapshots = proxy(
                SnapshotAdmin.class,
                (self, method, arguments) -> method.getName().equals("committedEntries")
                        ? InvocationHandler.invokeDefault(self, method, arguments)
                        : method.invoke(node.snapshots(), arguments));
        RaftNode wrapper = proxy(
                RaftNode.class,
                (self, method, arguments) ->
                        method.getName().equals("snapshots") ? snapshots : method.invoke(node, arguments));
        serve(RaftEndpoint.builder(wrapper).admin());

        assertThat(archiveAs("admin").exitedWith(1).err()).contains("committedEntries; a wrapper must forward it");
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private RaftNode startNode(Path data) {
        RaftNode started = nodes.start(nodes.builder(1)
                .member(1, PEER)
                .stateMachine(new Counter())
                .storage(FileStorage.builder(new NioDisk(data))
                        .segmentBytes(4096)
                        .build()));
        nodes.leader();
        return started;
    }

    private void serve(RaftEndpoint.Builder endpoint) {
        AccessControl.Builder access = AccessControl.builder();
        List.of("read", "admin").forEach(right -> access.token(right, right + "-0123456789abcdef", Right.parse(right)));
        endpoints.add(endpoint.tls(tls).access(access.build()).start());
    }

    /** Returns the last command's index. */
    private long increment(int times) {
        long index = 0;
        for (int i = 0; i < times; i++) {
            index = node.propose(new byte[1000]).join().index();
        }
        return index;
    }

    private ChildProcess.Result archiveAs(String right) {
        return balsa(
                "archive",
                archive,
                "--cluster",
                endpoints.get(endpoints.size() - 1).uri(),
                "--poll",
                "20ms",
                "--token-file",
                secrets.resolve(right),
                "--tls-authorities",
                secrets.resolve("ca"));
    }

    private void awaitMark(long index) {
        await().ignoreExceptions().until(() -> {
            List<Generation> all = Archive.reading(archive).generations();
            return all.get(all.size() - 1).marks().last().orElseThrow().index() >= index;
        });
    }

    private void stopArchive() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
        threads = Executors.newCachedThreadPool();
    }

    private long restoredCount(Object... options) {
        Path data = directory.resolve("restored-" + ++restores);
        assertThat(restore(data, options).succeeded().out())
                .satisfiesAnyOf(
                        out -> assertThat(out).doesNotContain("not known to be committed"),
                        out -> assertThat(options).contains("--replay"));
        byte[] next = startNode(data).propose(new byte[1]).join().result();
        nodes.stop(1);
        return Long.parseLong(new String(next, UTF_8)) - 1;
    }

    private void assertRefused(String reason, Object... options) {
        ChildProcess.Result result = restore(directory.resolve("refused"), options);
        assertThat(result.exitCode()).isPositive();
        assertThat(result.err()).contains(reason);
        assertThat(directory.resolve("refused")).doesNotExist();
    }

    private ChildProcess.Result restore(Path data, Object... options) {
        return balsa(Stream.concat(
                        Stream.of("restore", archive, "--data", data, "--id", 1, "--address", PEER), Stream.of(options))
                .toArray());
    }

    private static ChildProcess.Result balsa(Object... words) {
        return InProcess.run(BalsaMain.commandLine(), List.of(words));
    }
}
