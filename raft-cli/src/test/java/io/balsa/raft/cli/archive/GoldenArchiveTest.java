package io.balsa.raft.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Archives of a {@link Counter}, which every later release must read. Never rewrite their files. In the first layout, the command at index N
 * counts to N − 2. Its first generation covers the indexes 4 to 8, and the second, after a gap, 12 to 14.
 */
@Timeout(60)
class GoldenArchiveTest {

    private static final String PEER = "http://127.0.0.1:1"; // a LocalNetwork never dials it

    @TempDir
    private Path archive;

    @BeforeEach
    void copyFirstLayout() throws IOException, URISyntaxException {
        copy("layout-1", archive);
    }

    private static void copy(String layout, Path archive) throws IOException, URISyntaxException {
        Path golden = Path.of(Objects.requireNonNull(GoldenArchiveTest.class.getResource(layout))
                .toURI());
        for (Path file : Directories.filesBelow(golden)) {
            Path copy = archive.resolve(golden.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }

    @Test
    void itsNewestGenerationOpensAndTakesAMarkInTheSameFormat() throws IOException {
        Generation newest = new Archive(new NioDisk(archive)).generations().get(1);
        Path times = archive.resolve("generation-000000002/times");
        List<String> golden = Files.readAllLines(times);

        try (GenerationLog log = new GenerationLog(newest, newest.backup().verified(), 4096)) {
            assertThat(log.last()).isEqualTo(new LogPosition(14, 1));
        }
        newest.marks().add(new Marks.Mark(Instant.parse("2027-01-05T10:01:10Z"), 14, true));

        assertThat(Files.readAllLines(times)).containsExactly(golden.get(0), golden.get(1), golden.get(1));
    }

    @Test
    void itPassesTheCheck() {
        String out = balsa("archive", "check", archive, "--verify", "--max-age=876000h", "--gap-age=0s")
                .out();

        assertThat(out.lines())
                .containsExactly(
                        "generation-000000001: backup at index 4, marks from 2027-01-05T10:00:02Z (index 4) to 2027-01-05T10:00:06Z (index 8)",
                        "GAP: only the next backup is known to cover the entries 9 to 12",
                        "no marks from 2027-01-05T10:00:06Z (index 8) to 2027-01-05T10:01:08Z (index 12)",
                        "generation-000000002: backup at index 12, marks from 2027-01-05T10:01:08Z (index 12) to 2027-01-05T10:01:10Z (index 14)");
    }

    @ParameterizedTest
    @CsvSource({
        "--to-time=2027-01-05T10:00:05Z, 5",
        "--to-time=2027-01-05 12:00:05+0200, 5",
        "--to-time=2027-01-05 11:00:05 +01:00, 5",
        "--to-time=2027-01-05t05:00:05-05, 5",
        "--to-index=14, 12",
        "--json, 12"
    })
    void itRestores(String target, long count, @TempDir Path data) {
        assertRestores(archive, target, count, data);
    }

    /** In the second layout, the command at index N counts to N − 3. It has three generations, and its last mark trails. */
    @Test
    void theSecondLayoutKeepsItsMeaning(@TempDir Path second, @TempDir Path data)
            throws IOException, URISyntaxException {
        copy("layout-2", second);
        Archive opened = new Archive(new NioDisk(second));
        List<Generation> all = opened.generations();

        assertThat(opened.interval()).contains(Duration.ofSeconds(4));
        assertThat(all.get(1).hasSuccessor()).isTrue();
        assertThat(all.get(2).lastChecksum()).hasValue(0x90ce6713);
        assertThat(all.get(2).marks().last())
                .contains(new Marks.Mark(Instant.parse("2027-01-05T10:00:12Z"), 37, false));
        balsa("archive", "check", second, "--verify", "--max-age=876000h");
        assertRestores(second, "--to-time=2027-01-05T10:00:07.5Z", 22, data);
    }

    private static void assertRestores(Path archive, String target, long count, Path data) {
        Counter counter = new Counter();

        balsa("restore", archive, target, "--data", data, "--id=1", "--address", PEER);

        try (Nodes nodes = new Nodes("shop")) {
            nodes.start(nodes.builder(1).member(1, PEER).stateMachine(counter).storage(FileStorage.open(data)));
            nodes.leader().propose(new byte[1]).join();
        }
        assertThat(counter.count).hasValue(count + 1);
    }

    private static ChildProcess.Result balsa(Object... words) {
        return InProcess.run(BalsaMain.commandLine(), List.of(words)).succeeded();
    }
}
