package io.balsa.raft.examples.kvstore.state;

import io.balsa.raft.StateMachine;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * The replicated state as the client API sees it: keys, values and client addresses. Unless documented otherwise, call
 * methods within {@link io.balsa.raft.RaftNode#read}.
 */
public interface KvState extends StateMachine {

    /** Returns a key's entry, unless it has expired. */
    Optional<KvEntry> entry(String key);

    /** Returns a key's value, unless it has expired. */
    default Optional<Bytes> value(String key) {
        return entry(key).map(KvEntry::value);
    }

    /** Iterates from this key on, in the order of {@link String#compareTo}. May include expired entries. */
    Iterator<Map.Entry<String, KvEntry>> from(String key);

    /** Returns the key and byte counts. */
    KvSummary summary();

    /** Returns an upper bound on the length of a stored value. Thread-safe. */
    default int maxValueBytes() {
        return KvCodec.MAX_VALUE_BYTES;
    }

    /** Returns the log time: the latest timestamp of an applied command, in milliseconds since 1970. Thread-safe. */
    long now();

    /** Returns the log time at which the next key expires, or {@link KvEntry#NEVER}. Thread-safe. */
    long nextDue();

    /** Returns the client address that a node announced while it was the leader. Thread-safe. */
    Optional<String> clientAddress(long nodeId);
}
