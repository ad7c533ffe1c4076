package io.balsa.raft.storage.file;

import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates a single-group store atomically. All files are first written and synced under temporary names. Renaming the
 * identity file then commits the creation, and the other files are renamed after it. A crash before that rename leaves
 * no store; after it, the next startup {@linkplain #finish finishes} the creation.
 */
final class StoreCreation {

    private static final String FIRST_SEGMENT = FileNames.segment(0);

    private final Disk disk;

    StoreCreation(Disk disk) {
        this.disk = disk;
    }

    /**
     * The initial state of a store.
     *
     * @param hardState term and vote
     * @param base the position before the first entry; a snapshot that covers it must already exist under its temporary
     *     name
     */
    record InitialState(HardState hardState, LogPosition base) {

        static final InitialState EMPTY = new InitialState(HardState.INITIAL, LogPosition.ZERO);
    }

    void create(IdentityFile identity, InitialState initial, long segmentBytes) throws IOException {
        HardStateFile.prepare(disk, identity.identity(), initial.hardState);
        SegmentHeader header = new SegmentHeader(identity.identity(), 0, initial.base, 0);
        NewFile.prepare(disk, FIRST_SEGMENT, header.encode(), Preallocation.first(segmentBytes))
                .close();
        NewFile.prepare(disk, FileNames.IDENTITY, identity.encode(), 0).close();
        disk.syncDirectory();
        NewFile.publish(disk, FileNames.IDENTITY);
        finish(disk.list());
    }

    /**
     * Renames the files that still have temporary names. The identity's name is made durable first, because store files
     * without an identity count as corruption.
     */
    void finish(List<String> files) throws IOException {
        List<String> unpublished = unpublished(files);
        if (!unpublished.isEmpty()) {
            disk.syncDirectory();
        }
        for (String name : unpublished) {
            NewFile.publish(disk, name);
        }
        disk.syncDirectory();
    }

    /** The final names of the files that an interrupted creation left under temporary names. */
    static List<String> unpublished(List<String> files) {
        Stream<String> snapshot = files.stream()
                .filter(name -> name.endsWith(FileNames.TEMPORARY))
                .map(name -> FileNames.stripSuffix(FileNames.TEMPORARY, name))
                .filter(FileNames::isSnapshot);
        return Stream.concat(snapshot, Stream.of(FileNames.HARD_STATE, FIRST_SEGMENT))
                .filter(name -> !files.contains(name) && files.contains(name + FileNames.TEMPORARY))
                .toList();
    }
}
