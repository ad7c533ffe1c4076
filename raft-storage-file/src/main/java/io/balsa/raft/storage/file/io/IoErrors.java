package io.balsa.raft.storage.file.io;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Interprets I/O exceptions. */
public final class IoErrors {

    private static final List<String> DISK_FULL_MESSAGES =
            List.of("no space left", "disk quota exceeded", "quota exceeded", "not enough space");

    private IoErrors() {}

    /**
     * Whether this failure or a cause reports a full disk. Java has no exception type for that, so the message decides.
     */
    public static boolean isDiskFull(Throwable failure) {
        @Nullable Throwable reason = failure;
        while (reason != null) {
            String message = String.valueOf(reason.getMessage()).toLowerCase(Locale.ROOT);
            if (reason instanceof DiskFullException
                    || DISK_FULL_MESSAGES.stream().anyMatch(message::contains)) {
                return true;
            }
            reason = reason.getCause();
        }
        return false;
    }

    /** The message for an operator. Some exceptions of the JDK give only a path, so this adds what is wrong with it. */
    public static String reasonOf(IOException e) {
        String reason = String.valueOf(e.getMessage());
        if (e instanceof AccessDeniedException) {
            return "no permission to access " + reason;
        }
        if (e instanceof NoSuchFileException) {
            return reason + " is missing";
        }
        return e instanceof NotDirectoryException ? reason + " is not a directory" : reason;
    }
}
