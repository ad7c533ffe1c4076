package io.balsa.raft.storage.file;

import io.balsa.raft.storage.file.io.IoErrors;
import io.balsa.raft.storage.file.io.PrefixedDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directory of one store, with the operations that {@link FileStorage} needs. A simulator implements it to replace
 * the file system. Names are plain file names within the directory.
 *
 * <p>A disk gives only the POSIX guarantees: file contents are durable after {@link DiskFile#force}, directory entries
 * after {@link #syncDirectory}. Other changes may survive a crash fully, partly, in any order, or not at all.
 *
 * <p>Implementations are thread-safe. {@code toString} names the directory in messages.
 */
public interface Disk {

    /**
     * Creates the directory and its parents if they are missing.
     *
     * @throws IOException if creation fails, for example because a file has that name
     */
    void createDirectory() throws IOException;

    /**
     * A subdirectory, which must be {@linkplain #createDirectory created} before use. Does no I/O. The default emulates
     * it within this directory, by prefixing file names with {@code name} and a dot.
     */
    default Disk directory(String name) {
        return new PrefixedDisk(this, name + ".", _ -> {});
    }

    /**
     * Deletes this {@linkplain #directory subdirectory} if it is empty. The default does nothing.
     *
     * @throws IOException if an empty directory cannot be deleted
     */
    default void deleteDirectory() throws IOException {}

    /**
     * Tries to lock a file, creating it if it is missing.
     *
     * @return a handle that releases the lock when closed; empty if this or another process already holds the lock
     * @throws IOException if the file cannot be created or locked
     */
    Optional<Closeable> lock(String name) throws IOException;

    /**
     * Names of all files in the directory, in any order.
     *
     * @throws IOException if the directory cannot be read
     */
    List<String> list() throws IOException;

    /**
     * Creates an empty file and opens it for reading and writing.
     *
     * @throws IOException if the file cannot be created; preferably {@link java.nio.file.FileAlreadyExistsException} if it exists
     */
    DiskFile create(String name) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws IOException if the file is missing or cannot be opened
     */
    DiskFile open(String name) throws IOException;

    /**
     * Renames a file atomically; open handles stay valid. Does nothing if both names are links to one file.
     *
     * @throws IOException if the rename fails
     */
    void rename(String from, String to) throws IOException;

    /**
     * Creates {@code name} as a hard link to a file outside this directory. A disk that links must implement
     * {@link #fileKey}.
     *
     * @return false if the caller must copy the file instead, as across file systems. The default always returns false
     * @throws IOException if {@code name} exists
     */
    default boolean linkFrom(Path source, String name) throws IOException {
        return false;
    }

    /**
     * Creates {@code target}, outside this directory, as a hard link to a file.
     *
     * @return false if the file is missing, or the caller must copy it instead. The default always returns false
     * @throws IOException if {@code target} exists
     */
    default boolean linkTo(String name, Path target) throws IOException {
        return false;
    }

    /**
     * Deletes a file.
     *
     * @throws IOException if the file cannot be deleted
     */
    void delete(String name) throws IOException;

    /**
     * Makes file creations, renames and deletions durable.
     *
     * @throws IOException if the sync fails; which changes are durable is then unknown
     */
    void syncDirectory() throws IOException;

    /**
     * Identifies the file that has this name now, without opening it. While a file is open, its key stays equal and
     * differs from the key of every other file. {@link FileStorage#checkIntact} uses it to detect deleted and replaced
     * files.
     *
     * @return empty if this disk cannot identify files, which is the default
     * @throws IOException if the file is missing or cannot be examined
     */
    default Optional<Object> fileKey(String name) throws IOException {
        return Optional.empty();
    }

    /**
     * Whether a failure of this disk or one of its files means that the disk is currently full. The default
     * implementation matches the operating systems' error messages.
     */
    default boolean isFull(IOException failure) {
        return IoErrors.isDiskFull(failure);
    }

    /** The free bytes of this directory's volume; {@link Long#MAX_VALUE} if unknown, which is the default. */
    default long usableBytes() {
        return Long.MAX_VALUE;
    }
}
