package io.balsa.raft.testkit.disk;

import java.util.Map;
import java.util.Optional;

/** An unsynced change to a file's contents or to a directory entry of a {@link SimulatedDisk}. */
final class DiskChange {

    private static final byte[] NO_BYTES = {};

    private enum Kind {
        WRITE,
        GROW,
        TRUNCATE,
        DIRECTORY
    }

    private final long number;
    private final Kind kind;
    private final SimulatedFile file;
    private final int position;
    private final int length;
    private final byte[] bytes;
    private final int sizeBefore;
    private final Optional<String> removedName;
    private final Optional<String> addedName;

    private DiskChange(long number, Kind kind, SimulatedFile file, int position, int length, byte[] bytes) {
        this.number = number;
        this.kind = kind;
        this.file = file;
        this.position = position;
        this.length = length;
        this.bytes = bytes;
        this.sizeBefore = file.size();
        this.removedName = Optional.empty();
        this.addedName = Optional.empty();
    }

    private DiskChange(long number, SimulatedFile file, Optional<String> removedName, Optional<String> addedName) {
        this.number = number;
        this.kind = Kind.DIRECTORY;
        this.file = file;
        this.position = 0;
        this.length = 0;
        this.bytes = NO_BYTES;
        this.sizeBefore = 0;
        this.removedName = removedName;
        this.addedName = addedName;
    }

    /** A write of these bytes at this position. */
    static DiskChange write(long number, SimulatedFile file, int position, byte[] bytes) {
        return new DiskChange(number, Kind.WRITE, file, position, bytes.length, bytes);
    }

    /** An extension with zeros to this size. */
    static DiskChange grow(long number, SimulatedFile file, int size) {
        return new DiskChange(number, Kind.GROW, file, file.size(), size - file.size(), NO_BYTES);
    }

    /** A truncation to this size. */
    static DiskChange truncate(long number, SimulatedFile file, int size) {
        return new DiskChange(number, Kind.TRUNCATE, file, size, 0, NO_BYTES);
    }

    /** A creation, rename or deletion. */
    static DiskChange directoryChange(
            long number, SimulatedFile file, Optional<String> removedName, Optional<String> addedName) {
        return new DiskChange(number, file, removedName, addedName);
    }

    /** The change's sequence number on its disk. */
    long number() {
        return number;
    }

    SimulatedFile file() {
        return file;
    }

    /** Whether a crash keeps or loses this change as a whole. */
    boolean isAtomic() {
        return kind == Kind.DIRECTORY || kind == Kind.TRUNCATE;
    }

    boolean isDirectoryChange() {
        return kind == Kind.DIRECTORY;
    }

    /** Whether it writes data, rather than changing a size or a directory entry. */
    boolean isWrite() {
        return kind == Kind.WRITE;
    }

    int length() {
        return length;
    }

    int position() {
        return position;
    }

    /** The file's size before the change. Bytes beyond it are in newly allocated blocks. */
    int sizeBefore() {
        return sizeBefore;
    }

    /** The name that a directory change creates, or else the one that it removes. */
    String name() {
        return addedName.or(() -> removedName).orElseThrow();
    }

    void applyToDirectory(Map<String, SimulatedFile> names) {
        removedName.ifPresent(name -> names.remove(name, file));
        addedName.ifPresent(name -> names.put(name, file));
    }

    /** Applies the given byte range of this change to a file's contents. A truncation ignores the range. */
    void applyTo(Contents contents, int from, int to) {
        switch (kind) {
            case WRITE -> contents.put(bytes, from, to - from, position + from);
            case GROW -> contents.zero(position + from, position + to);
            case TRUNCATE -> contents.resize(Math.min(contents.size(), position));
            case DIRECTORY -> throw new IllegalStateException("a directory change has no contents");
        }
    }
}
