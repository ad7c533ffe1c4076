package io.balsa.raft;

import io.balsa.raft.internal.shared.version.LibraryFeature;

/**
 * The feature levels of a cluster. They are replicated and only increase; see {@link FeatureAdmin}.
 *
 * @param library the library's level: 1 is the baseline, 2 enforces the history id on every message, 3 binds
 *     sessions to their history, reclaims the results of idle ones, and provides log time, 4 revises the rules of
 *     the SQLite adapter, 5 lets commands fail and results change, and 6 undoes a failed command's writes to tables and RocksDB
 * @param application the application's level, from 1; the application defines what each level means
 */
public record Levels(int library, int application) {

    /** The highest library level that this release supports. A new cluster starts at it, if all members support it. */
    public static final int LATEST_LIBRARY = LibraryFeature.LATEST_LEVEL;

    /** The levels of a cluster that has activated nothing. */
    public static final Levels BASELINE = new Levels(1, 1);

    public Levels {
        if (library < 1 || application < 1) {
            throw new IllegalArgumentException(
                    "feature levels start at 1, but got library " + library + " and application " + application);
        }
    }

    /** Whether neither level is lower than the other's. */
    public boolean isAtLeast(Levels other) {
        return library >= other.library && application >= other.application;
    }

    @Override
    public String toString() {
        return "library level " + library + ", application level " + application;
    }
}
