package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.file.io.PrefixedDisk;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The file names of a shared store. */
public final class SharedNames {

    public static final List<String> CATALOGS = List.of("catalog-a", "catalog-b");
    public static final String SPARE = "wal-spare" + FileNames.TEMPORARY;
    public static final String COLLECTION_RESERVE = "wal-reserve" + FileNames.TEMPORARY;

    private static final Pattern SEGMENT = Pattern.compile("wal-[0-7][0-9a-f]{7}\\.seg");
    private static final Pattern GROUP = Pattern.compile("(group-[0-9]+)(\\..*)?");

    private SharedNames() {}

    public static String segment(int number) {
        return "wal-" + HexFormat.of().toHexDigits(number) + ".seg";
    }

    public static NavigableSet<Integer> segments(List<String> files) {
        return files.stream()
                .filter(SEGMENT.asMatchPredicate())
                .map(name -> HexFormat.fromHexDigits(name, "wal-".length(), name.indexOf('.')))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public static String directory(int group) {
        return "group-" + group;
    }

    /** The groups' directories, including those that a {@link PrefixedDisk} emulates. */
    public static List<String> directories(List<String> files) {
        return files.stream()
                .map(GROUP::matcher)
                .filter(Matcher::matches)
                .map(match -> match.group(1))
                .toList();
    }

    public static boolean isStored(String name) {
        return CATALOGS.contains(name) || SEGMENT.matcher(name).matches();
    }

    public static boolean isTemporary(String name) {
        return name.equals(SPARE) || name.equals(COLLECTION_RESERVE) || FileNames.isTemporary(name);
    }
}
