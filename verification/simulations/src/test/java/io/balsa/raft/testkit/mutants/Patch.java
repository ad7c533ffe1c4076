package io.balsa.raft.testkit.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A unified diff, applied to Java tokens. Line numbers, comments, whitespace, imports and the package of a class do not
 * matter. {@link Edit} describes how a change is located.
 */
final class Patch {

    private static final Pattern HEADER = Pattern.compile("(diff --git|index|--- a/).*");
    private static final Pattern DECLARATION = Pattern.compile(".(import|package) .*;");

    private final Map<String, List<Edit>> files = new TreeMap<>();
    private final Set<String> jdkImports = new TreeSet<>(Set.of("import java.util.*;"));

    private Patch() {}

    /**
     * Parses the lines of a diff.
     *
     * @throws IllegalArgumentException if they are not a diff, or change no code
     */
    static Patch of(List<String> lines) {
        Patch patch = new Patch();
        List<Edit> edits = new ArrayList<>();
        List<String> hunk = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("@@") || line.startsWith("+++ b/")) {
                edits.addAll(Edit.allIn(hunk));
                hunk.clear();
                if (line.startsWith("+++ b/")) {
                    edits = patch.files.computeIfAbsent(line.substring("+++ b/".length()), file -> new ArrayList<>());
                }
            } else if (line.startsWith("+import java.")) {
                patch.jdkImports.add(line.substring(1));
            } else if (!line.isEmpty()
                    && !HEADER.matcher(line).matches()
                    && !DECLARATION.matcher(line).matches()) {
                if (" +-".indexOf(line.charAt(0)) < 0) {
                    throw new IllegalArgumentException("not a line of a unified diff: " + line);
                }
                hunk.add(line);
            }
        }
        edits.addAll(Edit.allIn(hunk));
        if (patch.files.isEmpty() || patch.files.containsValue(List.of())) {
            throw new IllegalArgumentException("the patch changes no code");
        }
        return patch;
    }

    /**
     * The patched text of each changed file.
     *
     * @throws IllegalStateException unless each file's edits apply to exactly one class of that name
     */
    Map<Sources.Source, String> applyTo(Sources sources) throws IOException {
        Map<Sources.Source, String> patched = new LinkedHashMap<>();
        for (Map.Entry<String, List<Edit>> file : files.entrySet()) {
            String name = Sources.className(Path.of(file.getKey()));
            List<String> mismatches = new ArrayList<>();
            for (Sources.Source source : sources.named(name)) {
                try {
                    patched.put(source, apply(file.getValue(), Files.readString(source.file()), sources));
                } catch (IllegalStateException e) {
                    mismatches.add(e.getMessage());
                }
            }
            int matches = sources.named(name).size() - mismatches.size();
            if (matches != 1) {
                throw new IllegalStateException("applies to " + matches + " classes named " + name + ": " + mismatches);
            }
        }
        return patched;
    }

    /**
     * Whether the patch may change a static initializer. A changed {@code case} counts, because javac compiles an enum
     * switch to a static lookup table.
     */
    boolean mayChangeStaticState() {
        return files.values().stream()
                .flatMap(List::stream)
                .flatMap(edit -> Stream.concat(edit.removed().stream(), edit.added().stream()))
                .anyMatch(token -> token.text().equals("static") || token.text().equals("case"));
    }

    private String apply(List<Edit> edits, String source, Sources sources) {
        List<Token> tokens = Token.allIn(source);
        List<Map.Entry<Integer, Edit>> placed = edits.stream()
                .map(edit -> Map.entry(edit.locate(tokens), edit))
                .sorted(Map.Entry.comparingByKey())
                .toList();
        int copiedUpTo = source.indexOf(';', tokens.get(0).start()) + 1; // the package declaration
        StringBuilder patched = new StringBuilder(source.substring(0, copiedUpTo)).append(imports(edits, sources));
        for (Map.Entry<Integer, Edit> place : placed) {
            Edit edit = place.getValue();
            int start = tokens.get(place.getKey()).start();
            if (start < copiedUpTo) {
                throw new IllegalStateException("two edits overlap at" + Token.join(edit.removed()));
            }
            patched.append(source, copiedUpTo, start).append(Token.join(edit.added()));
            copiedUpTo = edit.removed().isEmpty()
                    ? start
                    : tokens.get(place.getKey() + edit.removed().size() - 1).end();
        }
        return patched.append(source.substring(copiedUpTo)).toString();
    }

    /**
     * Wildcard imports for the added code. Unlike single-type imports, they never clash with the file's own imports or
     * its package.
     */
    private String imports(List<Edit> edits, Sources sources) {
        Set<String> imports = new TreeSet<>(jdkImports);
        edits.stream()
                .flatMap(edit -> edit.added().stream())
                .flatMap(token -> sources.named(token.text()).stream())
                .filter(source -> !source.packageName().endsWith(".coordination")) // no other package uses it
                .forEach(source -> imports.add("import " + source.packageName() + ".*;"));
        return String.join("", imports);
    }
}
