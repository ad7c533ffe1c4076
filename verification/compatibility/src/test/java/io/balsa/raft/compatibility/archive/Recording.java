package io.balsa.raft.compatibility.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Has a built release write its archives, and then continue a copy of each, and keeps the data and both lists of answers. */
public final class Recording {

    private final Path tree;
    private final String classPath;
    private final Path scratch;
    private final List<ArchiveKind> kinds;

    private Recording(Path tree, String classPath, Path scratch, List<ArchiveKind> kinds) {
        this.tree = tree;
        this.classPath = classPath;
        this.scratch = scratch;
        this.kinds = kinds;
    }

    /**
     * Writes every kind of archive that the release can write.
     *
     * @param tree the release, as {@code .ci/compatibility} has built it
     * @param classPath the release's jars and the programs
     * @param golden the release's directory of golden files
     */
    public static void record(Path tree, String classPath, Path golden, Path scratch) throws IOException {
        List<ArchiveKind> kinds = List.copyOf(EnumSet.complementOf(EnumSet.of(ArchiveKind.MISSED_BOOTSTRAP)));
        new Recording(tree, classPath, scratch, kinds).writeTo(Files.createDirectories(golden));
    }

    private void writeTo(Path golden) throws IOException {
        Path written = Files.createDirectories(scratch.resolve("written"));
        Path continued = scratch.resolve("continued");
        runWriter("write", written);
        try (KvstoreWriter kvstore = new KvstoreWriter(tree.resolve("raft-examples/target/kvstore.jar"), written)) {
            kvstore.write();
            for (ArchiveKind kind : kinds) {
                Path zip = new Archive(golden, kind).zip();
                Zips.pack(written.resolve(kind.fileName()), zip);
                Zips.unpack(zip, continued.resolve(kind.fileName()));
            }
            kvstore.sendSequel(continued);
        }
        runWriter("continue", continued);

        for (ArchiveKind kind : kinds) {
            List<String> lines = new ArrayList<>(Files.readAllLines(ArchiveWriter.answersOf(written, kind)));
            lines.add(Archive.SEPARATOR);
            lines.addAll(Files.readAllLines(ArchiveWriter.answersOf(continued, kind)));
            Files.write(new Archive(golden, kind).answers(), lines);
        }
    }

    private void runWriter(String step, Path root) throws IOException {
        ChildProcess.Result result = Launcher.java("-ea", "-Djava.io.tmpdir=" + scratch)
                .with("-cp", classPath, ArchiveWriter.class.getName(), step, root.toString())
                .with(kinds.stream()
                        .filter(kind -> !kind.isKvstore() && !kind.isBackup())
                        .map(ArchiveKind::name)
                        .toList())
                .run(scratch);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }
}
