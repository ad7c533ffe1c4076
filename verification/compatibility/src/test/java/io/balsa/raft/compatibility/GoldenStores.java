package io.balsa.raft.compatibility;

import io.balsa.raft.compatibility.archive.Zips;
import io.balsa.raft.compatibility.driver.SampleStores;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The golden files of one release: an archive of the {@link SampleStores} that it wrote, and descriptions of them. */
record GoldenStores(Path directory) {

    /** How the groups with a database get their state. */
    enum Start {
        /** They continue from their databases. */
        RESUMED,

        /** Their databases are gone, so they restore the snapshot and replay the log. */
        REBUILT
    }

    private static final Path ROOT = Path.of("src", "test", "golden");
    private static final int NAME_LENGTH = 8;

    static GoldenStores of(Build release) {
        return new GoldenStores(ROOT.resolve(release.name().substring(0, NAME_LENGTH)));
    }

    /** Those of release 5 and later. */
    static List<GoldenStores> all() throws IOException {
        try (Stream<Path> releases = Files.list(ROOT)) {
            return releases.sorted()
                    .map(GoldenStores::new)
                    .filter(golden -> Files.exists(golden.archive()))
                    .toList();
        }
    }

    Path archive() {
        return directory.resolve("stores.zip");
    }

    /** The {@linkplain #describe description} of the archive. */
    Path stored() {
        return directory.resolve("stored.txt");
    }

    /** The {@linkplain #describe description} of the archive after the release itself has resumed it. */
    Path after(Start start) {
        return directory.resolve(start == Start.RESUMED ? "resumed.txt" : "rebuilt.txt");
    }

    void pack(Path stores) throws IOException {
        Directories.delete(stores.resolve(SampleStores.SCRATCH));
        Files.createDirectories(directory);
        Zips.pack(stores, archive());
    }

    void unpack(Path stores, Start start) throws IOException {
        Zips.unpack(archive(), stores);
        if (start == Start.REBUILT) {
            Directories.delete(stores.resolve(SampleStores.DATABASES));
        }
    }

    /**
     * Lists each replica's commit record, the end of its log, and the library's sections of its latest snapshot. The library also
     * defines the format of tables, so their bytes are listed too.
     */
    static List<String> describe(Path stores) throws IOException {
        List<String> lines = new ArrayList<>();
        try (StoreInspection node = StoreInspection.of(stores.resolve(SampleStores.NODE))) {
            describe("node", node, lines);
        }
        for (int group : SampleStores.GROUPS) {
            try (StoreInspection replica = StoreInspection.of(stores.resolve(SampleStores.HOST), group)) {
                describe("group " + group, replica, lines);
            }
        }
        for (String name : List.of(SampleStores.TABLES, SampleStores.SKIPS, SampleStores.DELETES)) {
            if (Files.exists(stores.resolve(name))) {
                try (StoreInspection node = StoreInspection.of(stores.resolve(name))) {
                    describe(name, node, lines);
                }
            }
        }
        return lines;
    }

    private static void describe(String name, StoreInspection store, List<String> lines) throws IOException {
        StoreReport report = store.verify(StoreInspection.Progress.NONE);
        LogPosition snapshot = store.snapshots().stream()
                .max(Comparator.comparingLong(LogPosition::index))
                .orElseThrow();
        lines.add(name + (report.isSound() ? " is sound" : " is corrupt: " + report.damage()));
        lines.add(name + " log ends at " + text(report.log().last()));
        lines.add(name + " committed " + text(store.commitRecord().committed()));
        lines.add(name + " snapshot at " + text(snapshot));
        try (SnapshotSource source = store.openSnapshot(snapshot)) {
            byte[] content = new byte[Math.toIntExact(source.info().sizeBytes())];
            source.read(0, ByteBuffer.wrap(content));
            try (SnapshotContent.Opened opened = SnapshotContent.open(new ByteArrayInputStream(content))) {
                for (SnapshotContent.Section section : opened.sections()) {
                    lines.add(name + " section " + section.id() + " "
                            + HexFormat.of().formatHex(section.bytes()));
                }
                if (name.equals(SampleStores.TABLES) || name.equals(SampleStores.SKIPS)) {
                    lines.add(name + " state "
                            + HexFormat.of().formatHex(opened.state().readAllBytes()));
                }
            }
        }
    }

    private static String text(LogPosition position) {
        return position.index() + "/" + position.term();
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
