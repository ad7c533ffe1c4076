package io.balsa.raft.typed;

import io.balsa.raft.Levels;
import io.balsa.raft.async.ThreadLevels;
import io.balsa.raft.runtime.state.ApplyScope;
import io.balsa.raft.runtime.state.ChangeScope;

/**
 * Calls the codec of a table's values at the node's library level, also on a thread that the node did not start. A command may share its
 * rows among helper threads, and each must read them as the apply thread does (ADR 198). Thread-safe.
 */
record NodeLevelCodec<V>(Codec<V> values, StateAccess access) implements Codec<V> {

    @Override
    public byte[] encode(V value) {
        int level = missingLevel();
        return level == ThreadLevels.NONE
                ? values.encode(value)
                : ApplyScope.callAtStateLevel(level, () -> values.encode(value));
    }

    @Override
    public V decode(byte[] bytes) {
        int level = missingLevel();
        return level == ThreadLevels.NONE
                ? values.decode(bytes)
                : ApplyScope.callAtStateLevel(level, () -> values.decode(bytes));
    }

    /** The level that this thread must assume; none if its scope is already right. */
    private int missingLevel() {
        ChangeScope node = access.node();
        if (node == null) {
            return ThreadLevels.NONE;
        }
        int own = ThreadLevels.library();
        boolean isRight = own == node.libraryLevel()
                || (own != ThreadLevels.NONE && own != Levels.LATEST_LIBRARY)
                || !ApplyScope.isBesideState();
        return isRight ? ThreadLevels.NONE : node.libraryLevel();
    }
}
