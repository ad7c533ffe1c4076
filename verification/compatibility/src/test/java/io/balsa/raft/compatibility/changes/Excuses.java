package io.balsa.raft.compatibility.changes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The differences that the changelog announces, in the table "Breaking changes" of its first release. A row excuses each name in its second
 * cell for each name in its first, if its third cell says what to do.
 */
public final class Excuses {

    /** The end of a failed check's message. */
    public static final String ADVICE =
            "Restore these, or give each a row with an upgrade step under 'Breaking changes' in CHANGELOG.md";

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private final Set<Difference> excused = new HashSet<>();

    Excuses(List<String> changelog) {
        changelog.stream()
                .dropWhile(line -> !line.startsWith("## Release "))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .dropWhile(line -> !line.equals("### Breaking changes"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("|"))
                .map(row -> row.split("\\|", -1))
                .filter(cells -> cells.length > 3 && !cells[3].isBlank())
                .forEach(cells -> add(cells[1], cells[2].strip()));
    }

    public static Excuses ofThisRelease() throws IOException {
        return new Excuses(Files.readAllLines(Path.of("../../CHANGELOG.md")));
    }

    public boolean cover(Difference difference) {
        return excused.contains(difference) || excused.contains(Difference.ofAll(difference.where()));
    }

    private void add(String places, String change) {
        List<String> names = change.equals(Difference.EVERYTHING) ? List.of(change) : namesIn(change);
        for (String where : namesIn(places)) {
            names.forEach(what -> excused.add(new Difference(where, what)));
        }
    }

    private static List<String> namesIn(String cell) {
        return CODE.matcher(cell).results().map(code -> code.group(1)).toList();
    }
}
