package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;

/**
 * Creates files atomically: a file is written and synced under a temporary name, then renamed. A crash therefore never
 * leaves an incomplete file under its final name, so recovery can treat any such file as corrupt.
 */
public final class NewFile {

    private NewFile() {}

    /**
     * Writes and syncs the file under its temporary name. The caller renames it with {@link #publish}.
     *
     * @throws DiskFullException if the disk is full; the file is removed
     */
    public static DiskFile prepare(Disk disk, String name, ByteBuffer contents, long size) throws IOException {
        return prepare(disk, create(disk, name), name, contents, size);
    }

    /** Like {@link #prepare}, for an existing temporary file. Its bytes beyond {@code contents} are kept. */
    public static DiskFile overwrite(Disk disk, String name, ByteBuffer contents, long size) throws IOException {
        return prepare(disk, disk.open(name + FileNames.TEMPORARY), name, contents, size);
    }

    private static DiskFile prepare(Disk disk, DiskFile file, String name, ByteBuffer contents, long size)
            throws IOException {
        try {
            fill(disk, file, name, contents, size);
            file.force();
            return file;
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, file);
            throw e;
        }
    }

    private static DiskFile create(Disk disk, String name) throws IOException {
        try {
            return createTemporary(disk, name);
        } catch (IOException e) {
            throw disk.isFull(e) ? new DiskFullException(e) : e;
        }
    }

    /** Creates the empty file under its temporary name, in place of one that startup could not delete. */
    public static DiskFile createTemporary(Disk disk, String name) throws IOException {
        try {
            return disk.create(name + FileNames.TEMPORARY);
        } catch (FileAlreadyExistsException _) {
            disk.delete(name + FileNames.TEMPORARY);
            return disk.create(name + FileNames.TEMPORARY);
        }
    }

    private static void fill(Disk disk, DiskFile file, String name, ByteBuffer contents, long size) throws IOException {
        try {
            file.writeAll(contents, 0);
            file.preallocate(size);
        } catch (IOException e) {
            if (!disk.isFull(e)) {
                throw e;
            }
            Obsolete.delete(disk, name + FileNames.TEMPORARY);
            throw new DiskFullException(e);
        }
    }

    /** Deletes the temporary file that an interrupted attempt to create this file left behind, if there is one. */
    public static void deleteLeftover(Disk disk, String name) throws IOException {
        if (disk.list().contains(name + FileNames.TEMPORARY)) {
            disk.delete(name + FileNames.TEMPORARY);
        }
    }

    /** Gives the file its final name, which is durable once the directory is synced. */
    public static void publish(Disk disk, String name) throws IOException {
        disk.rename(name + FileNames.TEMPORARY, name);
    }
}
