package io.balsa.raft.examples.kvstore.state;

import java.util.List;
import java.util.Optional;

/** A replicated command. It carries all its inputs, including the time, so applying it is deterministic. */
public sealed interface KvCommand {

    /** Sets a key without an expiry. */
    record Put(String key, Bytes value) implements KvCommand {}

    /** Reads a key through the log, as a batch does. Ordinary reads bypass the log. */
    record Get(String key) implements KvCommand {}

    /** Deletes a key. */
    record Delete(String key) implements KvCommand {}

    /** Sets a key to {@code value} if its current value is {@code expect}. For both, empty means absent. */
    record CompareAndSet(String key, Optional<Bytes> expect, Optional<Bytes> value) implements KvCommand {}

    /** Records a node's client address. Each new leader proposes this command for itself. */
    record Announce(long nodeId, String clientAddress) implements KvCommand {}

    /** Sets a key that expires after {@code ttlMillis}. */
    record PutExpiring(String key, long ttlMillis, Bytes value) implements KvCommand {}

    /** Adds {@code by} to the integer that a key holds as text. An absent key counts as 0. The expiry is unchanged. */
    record Increment(String key, long by) implements KvCommand {}

    /** Sets a key's time to live, replacing any earlier one. 0 means that the key never expires. */
    record Expire(String key, long ttlMillis) implements KvCommand {}

    /** Removes every key. */
    record Flush() implements KvCommand {}

    /** Applies the commands in order, or none of them if one is refused. {@link KvCodec} lists the allowed kinds. */
    record Batch(List<KvCommand> commands) implements KvCommand {

        public Batch {
            commands = List.copyOf(commands);
        }
    }

    /** Changes no key. A stamped tick only advances the log time. */
    record Tick() implements KvCommand {}

    /**
     * A command with the leader's timestamp, in milliseconds since 1970. The log time advances first, so the command
     * does not see keys that have expired by then.
     */
    record Stamped(long atMillis, KvCommand command) implements KvCommand {}
}
