package io.balsa.raft.storage.file.io;

import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.file.Disk;
import java.io.IOException;

/** The {@link Cleanup} of a disk's files. Use it only where recovery is correct whether or not the file remains. */
public final class Obsolete {

    private Obsolete() {}

    /** Tries to delete a file, and returns whether it is gone. */
    public static boolean delete(Disk disk, String name) {
        return Cleanup.attempt(name + " in " + disk, () -> disk.delete(name));
    }

    /** Tries to rename a file for reuse, and returns whether it did. */
    public static boolean recycle(Disk disk, String from, String to) {
        try {
            disk.rename(from, to);
            return true;
        } catch (IOException _) {
            return false; // reuse only saves time
        }
    }
}
