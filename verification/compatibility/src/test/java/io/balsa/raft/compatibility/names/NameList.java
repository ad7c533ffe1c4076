package io.balsa.raft.compatibility.names;

import io.balsa.raft.compatibility.changes.Difference;
import io.balsa.raft.compatibility.changes.Excuses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Names by subject, such as the flags of each command. In a file, each subject is followed by indented lines of its names. */
public final class NameList {

    private static final String INDENT = "   ";
    private static final int COLUMNS = 120;

    private final SortedMap<String, SortedSet<String>> names = new TreeMap<>();

    public static NameList read(Path file) throws IOException {
        NameList list = new NameList();
        String subject = "";
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(INDENT)) {
                list.add(subject, List.of(line.strip().split(" ", -1)));
            } else {
                subject = line;
                list.add(subject, List.of());
            }
        }
        return list;
    }

    void add(String subject, Collection<String> more) {
        SortedSet<String> known = names.computeIfAbsent(subject, key -> new TreeSet<>());
        more.forEach(name -> known.add(name.replace(' ', '_')));
    }

    Set<String> of(String subject) {
        return names.getOrDefault(subject, new TreeSet<>());
    }

    public void addAll(NameList other) {
        other.names.forEach(this::add);
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** A copy without the subjects and names that the changelog excuses. */
    public NameList without(Excuses excuses) {
        NameList kept = new NameList();
        names.forEach((subject, known) -> {
            if (!excuses.cover(Difference.ofAll(subject))) {
                kept.add(
                        subject,
                        known.stream()
                                .filter(name -> !excuses.cover(new Difference(subject, name)))
                                .toList());
            }
        });
        return kept;
    }

    /** The subjects and names that {@code other} lacks. */
    public List<Difference> missingFrom(NameList other) {
        List<Difference> missing = new ArrayList<>();
        names.forEach((subject, expected) -> {
            SortedSet<String> found = other.names.get(subject);
            if (found == null) {
                missing.add(Difference.ofAll(subject));
            } else {
                expected.stream()
                        .filter(name -> !found.contains(name))
                        .forEach(name -> missing.add(new Difference(subject, name)));
            }
        });
        return missing;
    }

    public void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        names.forEach((subject, known) -> {
            lines.add(subject);
            StringBuilder line = new StringBuilder(INDENT);
            for (String name : known) {
                if (line.length() > INDENT.length() && line.length() + name.length() >= COLUMNS) {
                    lines.add(line.toString());
                    line.setLength(INDENT.length());
                }
                line.append(' ').append(name);
            }
            if (!known.isEmpty()) {
                lines.add(line.toString());
            }
        });
        Files.write(file, lines);
    }
}
