package io.balsa.raft.storage.file;

import io.balsa.raft.storage.StorageException;

/**
 * Durable data in a store is corrupt or missing. If thrown while opening, the store stays closed and the disk is
 * unchanged. The message gives the location, the problem and the remedy.
 */
public final class CorruptionException extends StorageException {

    private static final long serialVersionUID = 1L;

    private static final String REMEDY =
            "; do not run the node on this directory: it may have lost votes or acknowledged entries. Remove it from the cluster and add it again under a new id with an empty directory";

    private static final String SNAPSHOT_REMEDY =
            "; the corrupt data was not used; the next snapshot taken or received replaces it";

    private final String file;
    private final long offset;
    private final long index;
    private final String problem;

    CorruptionException(String directory, String file, long offset, long index, String problem) {
        this(new Place(directory, file, offset, index), problem, REMEDY);
    }

    private CorruptionException(Place place, String problem, String remedy) {
        super("the store in " + place.directory + " is corrupt: "
                + findingOf(place.file, place.offset, place.index, problem) + remedy);
        this.file = place.file;
        this.offset = place.offset;
        this.index = place.index;
        this.problem = problem;
    }

    private record Place(String directory, String file, long offset, long index) {}

    /** Corruption of a snapshot, which alone does not make the store unusable. */
    static CorruptionException ofSnapshot(String directory, String file, long offset, String problem) {
        return new CorruptionException(new Place(directory, file, offset, 0), problem, SNAPSHOT_REMEDY);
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
