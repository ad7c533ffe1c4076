package io.balsa.raft.rocksdb;

import io.balsa.raft.TimedStateMachine;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;

/**
 * Commands that use {@linkplain TimedStateMachine log time}, which they read from {@link RocksBatch#time}. A {@link RocksService}
 * can implement this too. Deadlines are keys like any others, so they survive restarts and restores.
 */
public interface TimedRocksCommands extends RocksCommands {

    /**
     * The earliest deadline in the database, or {@link TimedStateMachine#NO_DEADLINE} if there is none. It sees the writes of the open
     * transaction. It runs after every batch, so keep deadlines in key order. A scan steps over deleted keys until they are
     * compacted, so start it at the last deadline that {@link #advance} handled.
     */
    long nextDeadline(RocksView view) throws RocksDBException;

    /**
     * Handles the deadlines up to {@code now}, under the rules of {@link #apply}. It may handle only some of them, and is then
     * called again soon.
     */
    void advance(RocksBatch batch, long now) throws RocksDBException;

    /** See {@link TimedStateMachine#isRenewal}. It runs on any thread, and must not use the database. False by default. */
    default boolean isRenewal(ByteBuffer command) {
        return false;
    }
}
