package io.balsa.raft.storage.file;

import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.io.Corruption;

/**
 * Durable data in a store is corrupt or missing. If thrown while opening, the store stays closed and the disk is
 * unchanged. The message gives the location, the problem and the remedy.
 */
public final class CorruptionException extends StorageException {

    private static final long serialVersionUID = 1L;

    static {
        Corruption.register(CorruptionException::new);
    }

    private final String file;
    private final long offset;
    private final long index;
    private final String problem;

    private CorruptionException(Corruption found) {
        super("the store in " + found.disk() + " is corrupt: "
                + findingOf(found.file(), found.offset(), found.index(), found.problem()) + found.remedy());
        this.file = found.file();
        this.offset = found.offset();
        this.index = found.index();
        this.problem = found.problem();
    }

    private static String findingOf(String file, long offset, long index, String problem) {
        return file + ", byte " + offset + (index > 0 ? ", log index " + index : "") + ": " + problem;
    }

    /** The location and the problem: {@code log-0000000000000000.seg, byte 512, log index 1: …}. */
    public String finding() {
        return findingOf(file, offset, index, problem);
    }

    /** Name of the file within the store's directory. */
    public String file() {
        return file;
    }

    /** The problem, without location or remedy. */
    public String problem() {
        return problem;
    }

    /** The byte offset in the file at which the corruption begins. */
    public long offset() {
        return offset;
    }

    /** The first log index that the corruption makes unreadable; 0 if the log is not affected. */
    public long index() {
        return index;
    }
}
