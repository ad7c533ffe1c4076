package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;

/** A disk that refuses all changes. */
public interface ReadOnlyDisk extends Disk {

    /** The exception for a write during an inspection, which is a bug in this library. */
    static UnsupportedOperationException refused() {
        return new UnsupportedOperationException("a store inspection is read-only");
    }

    @Override
    default void createDirectory() {
        throw refused();
    }

    @Override
    default DiskFile create(String name) {
        throw refused();
    }

    @Override
    default void rename(String from, String to) {
        throw refused();
    }

    @Override
    default void delete(String name) {
        throw refused();
    }

    @Override
    default void syncDirectory() {
        throw refused();
    }
}
