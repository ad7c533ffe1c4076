package io.balsa.raft;

import io.balsa.raft.internal.shared.call.Call;
import java.util.function.Supplier;

/**
 * The cluster's application level, as a state machine and its validators use it. The library stores the level with each snapshot and
 * database, so an application need not. {@link FeatureAdmin} raises the level.
 *
 * <pre>{@code
 * protected void check(Change change) {
 *     if (change instanceof Cancel) {
 *         ApplicationLevel.require(2); // a new command
 *     }
 * }
 *
 * protected Long execute(Change change) {
 *     long fee = ApplicationLevel.current() >= 2 ? 0 : 5; // a changed rule
 *     ...
 * }
 * }</pre>
 */
public final class ApplicationLevel {

    private ApplicationLevel() {}

    /**
     * The level of the state that this thread is working on. A command sees the level at its index, on every node and in every replay.
     * A query, a snapshot's capture and its {@link SnapshotWriter} or {@link FileCapture} see the level of the state that they read.
     * {@code restore} sees the snapshot's level, {@code levelChanged} the level that is being activated, and a migration the
     * level that it belongs to.
     *
     * @throws IllegalStateException outside those calls, as in a constructor, a validator, {@link StateContents#writeTo} or a thread of
     *     the application's own. Code outside the state machine can ask {@link RaftNode#levels}, whose answer depends on the node and the time
     */
    public static int current() {
        int level = Call.current().applicationLevel();
        if (level == Call.NO_LEVEL) {
            throw new IllegalStateException(
                    "the application level is known only while a node runs a command, query, snapshot or"
                            + " restore on this thread; use ApplicationLevel.require in a validator, ApplicationLevel.callAt in a unit test,"
                            + " and RaftNode.levels elsewhere");
        }
        return level;
    }

    /**
     * Declares that the command being validated needs at least this level. Call it in a {@link CommandValidator}, or in the {@code check}
     * method of a typed service; elsewhere it has no effect. It returns normally, because only the leader knows the level at the end of
     * the log. Until the level is active, the command is refused as {@link ProposalRefusedException.Reason#INVALID} and never appended.
     *
     * @throws IllegalArgumentException if the level is below 1
     */
    public static void require(int level) {
        Call.require(checked(level));
    }

    /**
     * Runs code for which {@link #current} returns this level. A unit test can thus call a state machine without a node, and a command can
     * pass its level to another thread.
     *
     * @throws IllegalArgumentException if the level is below 1
     */
    public static <T> T callAt(int level, Supplier<T> code) {
        return Call.current().withApplicationLevel(checked(level)).run(code);
    }

    private static int checked(int level) {
        if (level < 1) {
            throw new IllegalArgumentException("an application level must be at least 1, not " + level);
        }
        return level;
    }
}
