package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@link FailingCounters} whose snapshot is a {@link SnapshotTree}, with a file for each counter and an empty directory. */
final class TreeCounters implements FileSnapshots {

    private static final String VALUES = "counters/by name";
    private static final String EMPTY = "empty";

    private final Map<String, Long> values = new TreeMap<>();
    private final Path scratch;

    /** The caller deletes {@code scratch}, in which each capture and restore leaves a tree. */
    TreeCounters(Path scratch) {
        this.scratch = scratch;
    }

    @Override
    public byte[] apply(Command command) {
        String name = new String(FailingCounters.checked(command).data(), UTF_8);
        return values.merge(name, 1L, Long::sum).toString().getBytes(UTF_8);
    }

    @Override
    public FileCapture capture() throws IOException {
        Path tree = newTree();
        Files.createDirectory(tree.resolve(EMPTY));
        Path directory = Files.createDirectories(tree.resolve(VALUES));
        for (Map.Entry<String, Long> counter : values.entrySet()) {
            Files.writeString(
                    directory.resolve(counter.getKey()), counter.getValue().toString());
        }
        return () -> SnapshotTree.files(tree, path -> true);
    }

    @Override
    public void restore(SnapshotFiles files) throws IOException {
        Path tree = newTree();
        SnapshotTree.restore(files, tree, path -> true);
        if (!Files.isDirectory(tree.resolve(EMPTY))) {
            throw new IOException("the restored tree lacks its empty directory");
        }
        values.clear();
        try (Stream<Path> counters = Files.list(tree.resolve(VALUES))) {
            for (Path counter : counters.toList()) {
                values.put(counter.getFileName().toString(), Long.parseLong(Files.readString(counter)));
            }
        }
    }

    private Path newTree() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(scratch), "tree");
    }
}
