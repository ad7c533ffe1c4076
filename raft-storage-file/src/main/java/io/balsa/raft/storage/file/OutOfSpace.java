package io.balsa.raft.storage.file;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Recognises a full disk by the operating system's error message, because Java has no exception type for it. */
final class OutOfSpace {

    private static final List<String> WORDS =
            List.of("no space left", "disk quota exceeded", "quota exceeded", "not enough space");

    private OutOfSpace() {}

    /** Whether this failure or one of its causes reports a full disk. */
    static boolean isReportedBy(Throwable failure) {
        @Nullable Throwable reason = failure;
        while (reason != null) {
            String message = String.valueOf(reason.getMessage()).toLowerCase(Locale.ROOT);
            if (reason instanceof DiskFullException || WORDS.stream().anyMatch(message::contains)) {
                return true;
            }
            reason = reason.getCause();
        }
        return false;
    }
}
