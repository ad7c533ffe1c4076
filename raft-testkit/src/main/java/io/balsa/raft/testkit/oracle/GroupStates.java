package io.balsa.raft.testkit.oracle;

import java.nio.ByteBuffer;

/**
 * Reads a group's state. The state holds the feature levels and the history id, which distinguishes clusters that were
 * bootstrapped separately. It is the payload of the log's first no-op and of each entry that activates a level; see
 * {@code docs/internals/storage-format.md}. An empty payload means level 1 and no history id.
 */
final class GroupStates {

    private static final int LIBRARY_LEVEL_AT = 2;
    private static final int HISTORY_ID_AT = 10;

    private GroupStates() {}

    static int libraryLevel(ByteBuffer state) {
        return state.hasRemaining() ? state.slice().getInt(LIBRARY_LEVEL_AT) : 1;
    }

    static long historyId(ByteBuffer state) {
        return state.hasRemaining() ? state.slice().getLong(HISTORY_ID_AT) : 0;
    }
}
