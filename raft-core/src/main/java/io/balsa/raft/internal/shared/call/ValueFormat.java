package io.balsa.raft.internal.shared.call;

import io.balsa.raft.internal.shared.version.LibraryFeature;

/**
 * What the JSON codec must know of a group's state: the encoding of the keys and values that the application stores (ADR 96), and the
 * state's library level (ADR 198). Each combination has one instance, so formats are compared with {@code ==}.
 */
public final class ValueFormat {

    private static final ValueFormat[] ORIGINAL_BY_LEVEL = byLevel(/* stable= */ false);
    private static final ValueFormat[] STABLE_BY_LEVEL = byLevel(/* stable= */ true);

    /** The encoding of the first codec, which earlier releases write below library level 3. It has the latest level. */
    public static final ValueFormat ORIGINAL = ORIGINAL_BY_LEVEL[LibraryFeature.LATEST_LEVEL];

    /** An encoding that is the same on every JDK, and supports records as map keys. It has the latest level. */
    public static final ValueFormat STABLE = STABLE_BY_LEVEL[LibraryFeature.LATEST_LEVEL];

    private final boolean stable;
    private final int libraryLevel;

    private ValueFormat(boolean stable, int libraryLevel) {
        this.stable = stable;
        this.libraryLevel = libraryLevel;
    }

    private static ValueFormat[] byLevel(boolean stable) {
        ValueFormat[] formats = new ValueFormat[LibraryFeature.LATEST_LEVEL + 1];
        for (int level = 0; level < formats.length; level++) {
            formats[level] = new ValueFormat(stable, level);
        }
        return formats;
    }

    /** The format that earlier releases use at this library level. */
    public static ValueFormat at(int libraryLevel) {
        return (LibraryFeature.STABLE_VALUES.isActiveAt(libraryLevel) ? STABLE : ORIGINAL).withLevel(libraryLevel);
    }

    /** The same encoding in a state of this library level. A node applies nothing above the latest level. */
    public ValueFormat withLevel(int level) {
        return (stable ? STABLE_BY_LEVEL : ORIGINAL_BY_LEVEL)[Math.min(level, LibraryFeature.LATEST_LEVEL)];
    }

    /** Whether the encoding is that of {@link #STABLE}. */
    public boolean isStable() {
        return stable;
    }

    public int libraryLevel() {
        return libraryLevel;
    }

    @Override
    public String toString() {
        return (stable ? "STABLE" : "ORIGINAL") + " at level " + libraryLevel;
    }
}
