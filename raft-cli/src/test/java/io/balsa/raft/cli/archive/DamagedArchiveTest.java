package io.balsa.raft.cli.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An archive of a real node on real files, with a scripted clock. It has three generations, and is then damaged or misled. */
@Timeout(300)
@Tag("long")
class DamagedArchiveTest {

    private static final String PEER = "http://127.0.0.1:1"; // a LocalNetwork never dials it
    private static final Duration BASE_EVERY = Duration.ofSeconds(4);
    private static final Pattern COVERED = Pattern.compile("marks from (\\S+) \\(index \\d+\\) to (\\S+)");

    @TempDir
    private Path directory;

    private final Nodes nodes = new Nodes("shop");
    private final List<String> said = new ArrayList<>();
    private final NavigableMap<Instant, Long> counts = new TreeMap<>(); // of the commands acknowledged by each time
    private Instant now = Instant.parse("2027-01-05T10:00:00Z");
    private long count;
    private boolean hasBackups = true;
    private Path archive;
    private RaftNode node;
    private RaftEndpoint endpoint;
    private AdminClient admin;
    private Archiver archiver;

    @BeforeEach
    void writeArchive() throws Exception {
        archive = Files.createDirectory(directory.resolve("archive"));
        new Archive(new NioDisk(archive)).recordInterval(BASE_EVERY);
        serve("data");
        nodes.stop(1);
        copy(directory.resolve("data"), directory.resolve("earlier"));
        serve("data");
        write(1, "first");
        archiver.step();
        archiver.step();
        for (int second = 0; second < 11; second++) {
            write(3, "before");
            step();
            if (second % 2 == 0) {
                counts.put(now.plusMillis(500), count);
            }
        }
        counts.put(now, count);
        counts.tailMap(now, false).clear();
        archiver.close();
        assertThat(new Archive(new NioDisk(archive)).generations()).hasSize(3);
    }

    @AfterEach
    void stop() {
        archiver.close();
        admin.http().close();
        endpoint.close();
        nodes.close();
    }

    @Test
    void afterAnyDamageTheCheckFailsOrEveryRestoreIsExact() throws IOException {
        damage(0, 30);
    }

    @Test
    @Tag("soak")
    @Timeout(7200)
    void atDepth() throws IOException {
        damage(Long.getLong("archive.from", 1000), Integer.getInteger("archive.seeds", 300));
    }

    private void damage(long from, int seeds) throws IOException {
        nodes.stop(1);
        Path original = archive;
        assertThat(assertExactOrRefused("no damage", new Random(from))).isTrue();
        archive = directory.resolve("damaged");
        int noticed = 0;
        for (long seed : LongStream.range(from, from + seeds).toArray()) {
            copy(original, archive);
            Random random = new Random(new SplittableRandom(seed).nextLong());
            noticed += assertExactOrRefused("seed " + seed + ": " + damageOne(random), random) ? 0 : 1;
            Directories.delete(archive);
        }
        assertThat(noticed).isGreaterThan(seeds / 4);
    }

    private String damageOne(Random random) throws IOException {
        List<Path> files = Directories.filesBelow(archive).stream().sorted().toList();
        Path file = files.get(random.nextInt(files.size()));
        byte[] bytes = Files.readAllBytes(file);
        int kind = bytes.length == 0 ? random.nextInt(3) : random.nextInt(10);
        int at = random.nextInt(Math.max(1, bytes.length));
        switch (kind) {
            case 0 -> Files.delete(file);
            case 1 -> Directories.delete(file.getParent().equals(archive) ? file : file.getParent());
            case 2 -> Files.write(file, Arrays.copyOf(bytes, bytes.length + 1 + random.nextInt(200)));
            case 3, 4 -> Files.write(file, Arrays.copyOf(bytes, at));
            case 5 -> Files.write(file, new byte[bytes.length]);
            case 6 -> {
                Arrays.fill(bytes, at, Math.min(bytes.length, at + 512), (byte) 0);
                Files.write(file, bytes);
            }
            default -> {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                Files.write(file, bytes);
            }
        }
        return "damage " + kind + " at byte " + at + " of " + archive.relativize(file);
    }

    /** Returns whether the check passes. If it fails, a restore may be refused, but must still not be wrong. */
    private boolean assertExactOrRefused(String damage, Random random) throws IOException {
        ChildProcess.Result check = check("--verify");
        boolean passes = check.exitCode() == 0;
        assertThat(check.err()).as(damage).doesNotContain("from the cluster", "node's", "Exception");
        List<Instant> times = List.copyOf(counts.keySet());
        for (Instant time : passes ? times : List.of(times.get(random.nextInt(times.size())))) {
            assertRestores(damage, passes && isCovered(check.out(), time), counts.get(time), "--to-time", time);
        }
        assertRestores(damage, passes, count);
        return passes;
    }

    private static boolean isCovered(String listing, Instant time) {
        List<Instant> ends = listing.lines()
                .filter(line -> line.startsWith("generation"))
                .flatMap(line -> COVERED.matcher(line).results())
                .flatMap(range -> Stream.of(range.group(1), range.group(2)))
                .map(Instant::parse)
                .toList();
        return !time.isBefore(ends.getFirst()) && !time.isAfter(ends.getLast());
    }

    private void assertRestores(String damage, boolean mustSucceed, long expected, Object... options)
            throws IOException {
        ChildProcess.Result result = restore(options);
        String what = damage + ", " + List.of(options) + ": " + result.err();
        if (mustSucceed || result.exitCode() == 0) {
            assertThat(result.exitCode()).as(what).isZero();
            assertThat(restoredCount()).as(what).isEqualTo(expected);
        } else {
            assertThat(result.err())
                    .as(what)
                    .containsAnyOf("--to-index", "no intact backup")
                    .doesNotContain("from the cluster");
        }
    }

    @Test
    void aTruncatedLogIsRefusedUnlessTheLossIsAccepted() throws IOException {
        nodes.stop(1);
        for (Path segment :
                Directories.list(archive.resolve("generation-000000003/log"), name -> name.endsWith(".seg"))) {
            byte[] bytes = Files.readAllBytes(segment);
            int last = new String(bytes, ISO_8859_1).indexOf("before " + count);
            if (last >= 0) {
                Files.write(segment, Arrays.copyOf(bytes, last));
            }
        }

        String refusal = restore().exitedWith(1).err();

        String option = Pattern.compile("--to-index \\d+")
                .matcher(refusal)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        restore((Object[]) option.split(" ")).succeeded();
        assertThat(restoredCount()).isBetween(count - 3, count - 1);
    }

    @Test
    void aCopyThatLacksAGenerationFailsTheCheck() throws IOException {
        Path middle = archive.resolve("generation-000000002");
        Files.move(middle, directory.resolve("aside"));
        assertThat(check("--verify").exitedWith(1).err()).contains("before generation-000000003 are missing");
        assertThat(restore("--to-time", "2027-01-05T10:00:07.5Z").exitedWith(1).err())
                .contains("has lost marks");
        Files.move(directory.resolve("aside"), middle);

        Directories.delete(archive.resolve("generation-000000003"));

        assertThat(check().exitedWith(1).err()).contains("the generation after generation-000000002 is missing");
        assertThat(restore().exitedWith(1).err()).contains("is missing", "--to-index");
    }

    @Test
    void entriesOfARolledBackDiskJoinNeitherTheArchiveNorItsRestore() throws Exception {
        long archived = count;
        long term = node.status().term();
        nodes.stop(1);
        serve("earlier");
        write((int) archived + 5, "after");
        assertThat(node.status().term()).isEqualTo(term);

        assertThatThrownBy(this::step).hasMessageContaining("lost committed entries");

        nodes.stop(1);
        assertThat(check().exitedWith(1).err()).contains("lost committed entries");
        assertThat(restore("--replay", directory.resolve("earlier"))
                        .exitedWith(1)
                        .err())
                .contains("rolled back");
        assertRestores("a rollback", true, archived);
    }

    @Test
    void theCheckFailsOnceBackupsAreOverdue() throws CommandFailure {
        hasBackups = false;
        check().succeeded();

        for (int second = 0; second < 14; second++) {
            step();
        }

        assertThat(check().exitedWith(1).err()).contains("backups are overdue");
    }

    @Test
    void aGenerationThatCannotBeDeletedStopsNoBackup() throws Exception {
        Files.createDirectories(archive.resolve("generation-000000001/notes/monday"));

        for (int second = 0; second < 30; second++) {
            step();
        }

        assertThat(said)
                .anyMatch(line -> line.startsWith("cannot delete generation-000000001"))
                .contains("deleted generation-000000002, which is older than --keep")
                .anyMatch(line -> line.startsWith("generation-000000007 begins"));
        assertThat(archive.resolve("generation-000000001/base.backup")).doesNotExist();
        check("--verify").succeeded();
    }

    /** Starts the node on this directory, and an archiver for it. */
    private void serve(String data) {
        if (endpoint != null) {
            admin.http().close();
            endpoint.close();
        }
        node = start(directory.resolve(data));
        await().until(() -> node.historyId().isPresent());
        endpoint = RaftEndpoint.builder(node).admin().start();
        admin = AdminClient.builder()
                .servers(List.of(endpoint.uri()))
                .timeout(Duration.ofMinutes(1))
                .build();
        Source source = new Source() {
            @Override
            public LogPage after(LogPosition position, OptionalInt checksum) {
                return admin.log(endpoint.uri(), position, checksum);
            }

            @Override
            public void preferAnother() {}

            @Override
            public CompletableFuture<?> download(Generation draft) {
                Path file = archive.resolve(draft.name()).resolve(Generation.BACKUP);
                return hasBackups
                        ? CompletableFuture.completedFuture(
                                admin.backup(endpoint.uri(), file, ReadPolicy.LINEARIZABLE, (_, _) -> {}))
                        : CompletableFuture.failedFuture(new IOException("no space"));
            }
        };
        var settings = new Archiver.Settings(Duration.ofMillis(100), BASE_EVERY, Duration.ofSeconds(12), 4096);
        archiver = new Archiver(new Archive(new NioDisk(archive)), source, settings, () -> now, said::add);
    }

    private RaftNode start(Path data) {
        nodes.start(nodes.builder(1)
                .member(1, PEER)
                .stateMachine(new Counter())
                .storage(FileStorage.builder(new NioDisk(data))
                        .segmentBytes(1 << 16)
                        .build()));
        return nodes.leader();
    }

    private void write(int commands, String text) {
        for (int i = 0; i < commands; i++) {
            node.propose((text + " " + ++count + ".".repeat(300)).getBytes(UTF_8))
                    .join();
        }
    }

    private void step() throws CommandFailure {
        now = now.plusSeconds(1);
        archiver.step();
    }

    private long restoredCount() throws IOException {
        Path data = directory.resolve("restored");
        byte[] next = start(data).propose(new byte[1]).join().result();
        nodes.stop(1);
        Directories.delete(data);
        return Long.parseLong(new String(next, UTF_8)) - 1;
    }

    private ChildProcess.Result check(Object... options) {
        return balsa(List.of("archive", "check", archive, "--max-age", "876000h"), options);
    }

    private ChildProcess.Result restore(Object... options) {
        return balsa(
                List.of("restore", archive, "--data", directory.resolve("restored"), "--id", 1, "--address", PEER),
                options);
    }

    private static ChildProcess.Result balsa(List<Object> command, Object... options) {
        return InProcess.run(
                BalsaMain.commandLine(),
                Stream.concat(command.stream(), Stream.of(options)).toList());
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : Directories.filesBelow(from)) {
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }
}
