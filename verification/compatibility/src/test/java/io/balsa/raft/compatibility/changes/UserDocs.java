package io.balsa.raft.compatibility.changes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The identifiers that a release shows to its users: those in the code on its user pages, and those that its examples import. */
public final class UserDocs {

    private static final List<String> PAGES = List.of(
            "README.md",
            "SECURITY.md",
            "docs/index.md",
            "docs/start",
            "docs/guides",
            "docs/operating",
            "docs/reference");
    private static final Pattern CODE = Pattern.compile("(?s)(`+).+?\\1");
    private static final Pattern IMPORT = Pattern.compile("import (static )?io\\.balsa\\..*");
    private static final Pattern IDENTIFIER = Pattern.compile("\\w+");

    private final Set<String> identifiers = new HashSet<>();

    public UserDocs(Path tree) throws IOException {
        for (String pages : PAGES) {
            read(tree.resolve(pages), "glob:**.md", CODE);
        }
        read(tree.resolve("raft-examples"), "glob:**/src/main/**.java", IMPORT);
    }

    /** Takes a name without its package. A nested type counts if each part of its name is shown. */
    boolean show(String type) {
        return identifiers.containsAll(List.of(type.split("\\.", -1)));
    }

    private void read(Path root, String glob, Pattern code) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(root.getFileSystem().getPathMatcher(glob)::matches)
                    .toList()) {
                code.matcher(Files.readString(file))
                        .results()
                        .flatMap(found -> IDENTIFIER.matcher(found.group()).results())
                        .map(MatchResult::group)
                        .forEach(identifiers::add);
            }
        }
    }
}
