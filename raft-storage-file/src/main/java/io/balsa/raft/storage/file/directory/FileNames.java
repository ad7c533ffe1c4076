package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogPosition;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** The names of a store's files. */
public final class FileNames {

    public static final String LOCK = "lock";
    public static final String IDENTITY = "identity";
    public static final String HARD_STATE = "hard-state";

    /**
     * The name of the identity file until a restore is complete. Every release refuses a store
     * without an identity file, so none can open a partial restore.
     */
    public static final String RESTORING = IDENTITY + ".restoring";

    /** The repair marker. It exists until a leader has replicated the lost entries again. */
    public static final String REPAIR_MARKER = "mending";

    /** The {@link CommitFile}. It is optional, and does not show that a directory {@linkplain #isStored holds a store}. */
    public static final String COMMITS = "commits";

    /** The suffix of a temporary file. */
    public static final String TEMPORARY = ".new";

    /** The {@link Reserve} for writes in flight. */
    public static final String RESERVE = "reserve" + TEMPORARY;

    /** The {@link Reserve} for a new leader's first entries. It is kept across restarts. */
    static final String ELECTION_RESERVE = "election-reserve";

    /** The suffix of a partly received snapshot. Unlike a temporary file, it is kept across restarts. */
    public static final String PART = ".part";

    /** The suffix of a corrupt file that is <em>set aside</em>: ignored by recovery, but kept until the repair ends. */
    public static final String SET_ASIDE = ".damaged";

    /** The local snapshot that is being written. */
    public static final String LOCAL_SNAPSHOT = "snapshot" + TEMPORARY;

    /**
     * The file that a local snapshot is adding to the <em>pool</em>, which stores the files of file-set snapshots by
     * content.
     */
    public static final String LOCAL_POOL_FILE = "file" + TEMPORARY;

    /** The suffix of a pool file that was found corrupt. */
    public static final String CORRUPT = ".corrupt";

    /**
     * A marker file that makes the next start verify the whole snapshot, even if the state machine does not need it.
     */
    public static final String VERIFY = "verify" + TEMPORARY;

    private static final Pattern POOL_FILE = Pattern.compile("file-[0-9a-f]{64}\\.dat");
    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern SEGMENT = Pattern.compile("log-[0-9a-f]{16}\\.seg");
    private static final int BASE_AT = "log-".length();
    private static final int BASE_DIGITS = 16;
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot-[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.snap");
    private static final int INDEX_AT = "snapshot-".length();
    private static final int TERM_AT = INDEX_AT + BASE_DIGITS + 1;

    private FileNames() {}

    /** The segment that begins at this log offset. */
    public static String segment(long base) {
        return "log-" + HEX.toHexDigits(base) + ".seg";
    }

    public static boolean isSegment(String name) {
        return SEGMENT.matcher(name).matches();
    }

    /** The log offset at which the named segment begins. */
    public static long baseOf(String segment) {
        return Long.parseUnsignedLong(segment, BASE_AT, BASE_AT + BASE_DIGITS, 16);
    }

    /** The snapshot that ends at this position. */
    public static String snapshot(LogPosition last) {
        return "snapshot-" + HEX.toHexDigits(last.index()) + "-" + HEX.toHexDigits(last.term()) + ".snap";
    }

    public static boolean isSnapshot(String name) {
        return SNAPSHOT.matcher(name).matches();
    }

    /** The last entry that the named snapshot covers. */
    public static LogPosition lastOf(String snapshot) {
        return new LogPosition(
                Long.parseLong(snapshot, INDEX_AT, INDEX_AT + BASE_DIGITS, 16),
                Long.parseLong(snapshot, TERM_AT, TERM_AT + BASE_DIGITS, 16));
    }

    /** The pool file with this content. */
    public static String poolFile(FileManifest.Entry entry) {
        return "file-" + entry.sha256() + ".dat";
    }

    public static boolean isPoolFile(String name) {
        return POOL_FILE.matcher(name).matches();
    }

    public static boolean isCorruptPoolFile(String name) {
        return name.endsWith(CORRUPT) && isPoolFile(stripSuffix(CORRUPT, name));
    }

    /** Whether the file is a complete or partial pool file. */
    public static boolean isPooled(String name) {
        return name.equals(LOCAL_POOL_FILE) || isPoolFile(name.endsWith(PART) ? stripSuffix(PART, name) : name);
    }

    /** Whether the file is a snapshot that is being received. */
    public static boolean isPartialSnapshot(String name) {
        return name.endsWith(PART) && isSnapshot(stripSuffix(PART, name));
    }

    /** Whether this is a temporary file of the store, which startup deletes. */
    public static boolean isTemporary(String name) {
        return List.of(LOCAL_SNAPSHOT, LOCAL_POOL_FILE, VERIFY, RESERVE).contains(name)
                || (name.endsWith(TEMPORARY)
                        && (isStored(stripSuffix(TEMPORARY, name)) || isSetAside(stripSuffix(TEMPORARY, name))));
    }

    /** Whether this is a corrupt file that a repair has set aside. */
    public static boolean isSetAside(String name) {
        return name.endsWith(SET_ASIDE) && isStored(stripSuffix(SET_ASIDE, name));
    }

    /** Strips a suffix that the name is known to have. */
    public static String stripSuffix(String suffix, String name) {
        return name.substring(0, name.length() - suffix.length());
    }

    /** Whether this is the final name of a store file, in any format. */
    public static boolean isStored(String name) {
        return List.of(IDENTITY, HARD_STATE, REPAIR_MARKER).contains(name)
                || isSegment(name)
                || isSnapshot(name)
                || SharedNames.isStored(name);
    }
}
