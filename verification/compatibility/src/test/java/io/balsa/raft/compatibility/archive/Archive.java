package io.balsa.raft.compatibility.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The golden files of one archive: the data that a release wrote, and the answers that it gave before and after the sequel. */
record Archive(Path release, ArchiveKind kind) {

    /** The name of the backup within an archive that has one. */
    static final String BACKUP = "backup";

    /** The line between the two lists of answers. */
    static final String SEPARATOR = "# after the sequel";

    private static final Path ROOT = Path.of("src", "test", "golden");

    /** Takes the form of {@link #toString}. */
    static Archive named(String name) {
        String[] parts = name.split("/", -1);
        return new Archive(
                ROOT.resolve(parts[0]),
                ArchiveKind.valueOf(parts[1].toUpperCase(Locale.ROOT).replace('-', '_')));
    }

    /** Fails for an archive of an unknown kind, so that none is left untested. */
    static List<Archive> all() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(file -> file.toString().endsWith(".zip") && !file.endsWith("stores.zip"))
                    .map(file -> file.getParent().getFileName() + "/"
                            + file.getFileName().toString().replace(".zip", ""))
                    .sorted()
                    .map(Archive::named)
                    .toList();
        }
    }

    Path zip() {
        return release.resolve(kind.fileName() + ".zip");
    }

    Path answers() {
        return release.resolve(kind.fileName() + ".txt");
    }

    List<String> storedAnswers() throws IOException {
        List<String> lines = Files.readAllLines(answers());
        return lines.subList(0, lines.indexOf(SEPARATOR));
    }

    List<String> answersAfterSequel() throws IOException {
        List<String> lines = Files.readAllLines(answers());
        return lines.subList(lines.indexOf(SEPARATOR) + 1, lines.size());
    }

    /** Restores a backup with this build's {@code balsa restore}. */
    void unpack(Path directory) throws IOException {
        Zips.unpack(zip(), directory);
        if (kind.isBackup()) {
            List<Object> arguments = new ArrayList<>(List.of("restore", directory.resolve(BACKUP), "--id=1"));
            arguments.add("--data=" + ArchiveCluster.storeOf(directory, 1));
            arguments.add("--address=" + ArchiveCluster.addressOf(1));
            if (kind.isHost()) {
                arguments.add("--all-groups");
            }
            ChildProcess.Result result = InProcess.run(BalsaMain.commandLine(), arguments);
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    @Override
    public String toString() {
        return release.getFileName() + "/" + kind.fileName();
    }
}
