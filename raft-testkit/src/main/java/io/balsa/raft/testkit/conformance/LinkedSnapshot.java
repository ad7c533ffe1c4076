package io.balsa.raft.testkit.conformance;

import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.testkit.workload.NoLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A snapshot that consists of files. As in the file storage, it shares them through hard links with the database that
 * it was captured from, and with any database restored from it.
 */
final class LinkedSnapshot {

    private final Path directory;
    private final List<FileManifest.Entry> entries = new ArrayList<>();
    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();

    LinkedSnapshot(FileSnapshots machine, Path directory) throws IOException {
        this.directory = directory;
        FileCapture capture = machine.capture();
        try {
            store(capture);
        } finally {
            NoLevel.run(capture::close);
        }
    }

    private void store(FileCapture capture) throws IOException {
        for (SnapshotFile file : capture.files()) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            entries.add(file.scan(
                    block -> content.write(block.array(), block.arrayOffset() + block.position(), block.remaining())));
            content.writeTo(contents);
            if (file.linkSource().isPresent()) {
                Files.createLink(
                        directory.resolve(file.name()), file.linkSource().get());
            } else {
                Files.write(directory.resolve(file.name()), content.toByteArray());
            }
        }
    }

    SnapshotFiles files() {
        return new SnapshotFiles(entries, new ByteArrayInputStream(contents.toByteArray()), (name, target) -> {
            Files.createLink(target, directory.resolve(name));
            return true;
        });
    }

    void checkUnchanged() throws IOException {
        for (FileManifest.Entry entry : entries) {
            FileManifest.Entry now =
                    SnapshotFile.copied(directory.resolve(entry.name())).scan(_ -> {});
            Expect.that(now.equals(entry), entry.name() + " was modified after it was linked; copy it instead.");
        }
    }
}
