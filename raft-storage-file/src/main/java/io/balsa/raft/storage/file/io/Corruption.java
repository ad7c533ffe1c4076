package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates {@link CorruptionException}s from the internal packages. That class is exported and its constructor is
 * private, so its static initializer registers the constructor here.
 */
public record Corruption(Disk disk, String file, long offset, long index, String problem, String remedy) {

    private static final String REMEDY =
            "; do not run the node on this directory: it may have lost votes or acknowledged entries. Remove it from the cluster and add it again under a new id with an empty directory";

    private static final String LOST_COMMIT_REMEDY =
            "; if the group has other voters, let them repair this node, or add it again with an empty directory. A sole voter needs"
                    + " a backup ('balsa restore'). To accept the loss of those entries instead, copy the directory, delete the file"
                    + " 'commits' in it, and run 'balsa force-membership' before you start the node";

    private static final String SNAPSHOT_REMEDY =
            "; the corrupt data was not used; the next snapshot taken or received replaces it";

    private static volatile @Nullable Function<Corruption, CorruptionException> constructor;

    public static void register(Function<Corruption, CorruptionException> exceptionConstructor) {
        constructor = exceptionConstructor;
    }

    /**
     * Corruption that makes the log unreadable from this index on. Index 0 means that another essential file is
     * corrupt.
     */
    public static CorruptionException of(Disk disk, String file, long offset, long index, String problem) {
        return new Corruption(disk, file, offset, index, problem, REMEDY).toException();
    }

    /**
     * The end of a log that lacks an entry of its commit record.
     *
     * @param log names the log
     * @param last the last entry that the log still has
     */
    public static CorruptionException ofLostCommit(
            Disk disk, String file, long offset, String log, LogPosition last, LogPosition committed) {
        String problem = log + " ends with entry " + last + ", but entry " + committed + " was durable and committed";
        return new Corruption(
                        disk, file, offset, Math.min(last.index() + 1, committed.index()), problem, LOST_COMMIT_REMEDY)
                .toException();
    }

    /** An essential record whose checksum is valid, but which no release writes. */
    public static CorruptionException undecodable(Disk disk, String file, long offset, RuntimeException cause) {
        String reason = Objects.requireNonNullElse(cause.getMessage(), "they are truncated");
        return of(disk, file, offset, 0, "the contents cannot be decoded (" + reason + ")");
    }

    /** Corruption of a snapshot, which alone does not make the store unusable. */
    public static CorruptionException ofSnapshot(Disk disk, String file, long offset, String problem) {
        return new Corruption(disk, file, offset, 0, problem, SNAPSHOT_REMEDY).toException();
    }

    private CorruptionException toException() {
        try {
            MethodHandles.lookup().ensureInitialized(CorruptionException.class);
        } catch (IllegalAccessException e) {
            throw new AssertionError("the class is public", e);
        }
        return Objects.requireNonNull(constructor).apply(this);
    }
}
