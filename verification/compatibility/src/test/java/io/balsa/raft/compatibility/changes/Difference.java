package io.balsa.raft.compatibility.changes;

/**
 * Something of the latest release that this build has removed or changed.
 *
 * @param where a type, or a subject of a released list
 * @param what a member of that type, japicmp's name for a change to the type itself, or a name of that subject
 */
public record Difference(String where, String what) {

    static final String EVERYTHING = "everything";

    /** The type or subject is gone. */
    public static Difference ofAll(String where) {
        return new Difference(where, EVERYTHING);
    }

    /** The first two cells of the changelog's row that would excuse it. */
    @Override
    public String toString() {
        return "| `" + where + "` | " + (what.equals(EVERYTHING) ? what : "`" + what + "`") + " |";
    }
}
