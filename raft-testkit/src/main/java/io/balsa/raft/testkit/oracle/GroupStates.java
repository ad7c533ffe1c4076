package io.balsa.raft.testkit.oracle;

import java.nio.ByteBuffer;

/** Reads the payload of a first no-op or an activation, as {@code docs/upgrades.md} specifies it. An empty one means the baseline. */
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
