package io.balsa.raft.runtime.state;

import io.balsa.raft.level.LibraryFeature;

/** The encoding that the JSON codec uses for the keys and values that a group's application stores (ADR 96). */
public enum ValueFormat {
    /** The encoding of the first codec, which earlier releases write below library level 3. */
    ORIGINAL,
    /** An encoding that is the same on every JDK, and supports records as map keys. */
    STABLE;

    /** The format that earlier releases use at this library level. */
    public static ValueFormat at(int libraryLevel) {
        return LibraryFeature.STABLE_VALUES.isActiveAt(libraryLevel) ? STABLE : ORIGINAL;
    }
}
