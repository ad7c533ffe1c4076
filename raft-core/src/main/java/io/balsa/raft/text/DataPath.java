package io.balsa.raft.text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Refuses a data directory whose name a shell or a template should have changed. Taken literally, it would put the data beside the
 * volume that was meant, and the next container would not have it.
 */
public final class DataPath {

    private record Mistake(Pattern pattern, String explanation) {
        Mistake(String pattern, String explanation) {
            this(Pattern.compile(pattern), explanation);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("^$", "is empty; for the working directory, write '.'"),
            new Mistake(
                    "\\$[{(A-Za-z_]|\\{\\{|%[A-Z_][A-Z0-9_]{2,}%",
                    "has an unresolved variable; set the variable, or write its value"),
            new Mistake("^~", "begins with ~, which only a shell expands; write the whole path"),
            new Mistake("^[\"'`]|[\"'`]$", "has quotes; remove them"),
            new Mistake("^\\s|\\s$", "begins or ends with white space; remove it"),
            new Mistake("^file:", "is a URL; write only the path"));

    /** The file that makes a directory a store, and its name during the restore of a host. */
    private static final List<String> STORE_FILES = List.of("identity", "identity.restoring");

    private DataPath() {}

    /**
     * Returns the directory, unless its path is empty or a {@code file:} URL, or has an unresolved variable, a leading {@code ~}, or
     * quotes or white space at an end. A directory that already holds a store is returned whatever its path.
     *
     * @param setting names the option or property in the message
     * @throws IllegalArgumentException if the path is such a mistake
     */
    public static Path check(String setting, Path directory) {
        for (Mistake mistake : MISTAKES) {
            if (mistake.pattern().matcher(directory.toString()).find() && !holdsStore(directory)) {
                throw new IllegalArgumentException(setting + " [" + directory + "] " + mistake.explanation());
            }
        }
        return directory;
    }

    private static boolean holdsStore(Path directory) {
        return STORE_FILES.stream().map(directory::resolve).anyMatch(Files::exists);
    }
}
