package io.balsa.raft.internal.shared.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/**
 * What other users may do with a new file or directory (ADR 242). The umask always decides what the group may do. A file
 * system without POSIX permissions applies its own rules.
 */
public enum FileAccess {
    /** Other users get nothing. */
    PRIVATE,
    /** Other users get what the umask leaves them. */
    BY_UMASK;

    private static final Set<PosixFilePermission> OF_OTHERS = PosixFilePermissions.fromString("------rwx");

    /** The access for files that belong with this one: {@link #PRIVATE}, unless it exists and other users may read it. */
    public static FileAccess like(Path file) {
        try {
            return isPosix(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)
                    ? BY_UMASK
                    : PRIVATE;
        } catch (IOException _) {
            return PRIVATE;
        }
    }

    /** As {@link FileChannel#open}. A file that exists keeps its permissions. */
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), attributes(file, "rw-rw----"));
    }

    /** As {@link Files#createDirectory}. */
    public Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, attributes(directory, "rwxrwx---"));
    }

    /** Creates the directory unless it exists. Missing parents follow the umask, because they may come to hold other things. */
    public void ensureDirectory(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        try {
            createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
    }

    /** Takes from an existing file what a new one would not get. */
    public void restrict(Path file) throws IOException {
        if (this == PRIVATE && isPosix(file)) {
            Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(file));
            if (permissions.removeAll(OF_OTHERS)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        }
    }

    private FileAttribute<?>[] attributes(Path path, String permissions) {
        return this == PRIVATE && isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
