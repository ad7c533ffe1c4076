package io.balsa.raft.examples.kvstore.state;

import java.util.List;
import java.util.Optional;

/** A replicated command. It carries all its inputs, including the time, so applying it is deterministic. */
public sealed interface KvCommand {

    /** Sets a key without an expiry. */
    record Put(String key, Bytes value) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onPut(this);
        }
    }

    /** Reads a key through the log, as a batch does. Ordinary reads bypass the log. */
    record Get(String key) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onGet(this);
        }
    }

    /** Deletes a key. */
    record Delete(String key) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onDelete(this);
        }
    }

    /** Sets a key to {@code value} if its current value is {@code expect}. For both, empty means absent. */
    record CompareAndSet(String key, Optional<Bytes> expect, Optional<Bytes> value) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onCompareAndSet(this);
        }
    }

    /** Records a node's client address. Each new leader proposes this command for itself. */
    record Announce(long nodeId, String clientAddress) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onAnnounce(this);
        }
    }

    /** Sets a key that expires after {@code ttlMillis}. */
    record PutExpiring(String key, long ttlMillis, Bytes value) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onPutExpiring(this);
        }
    }

    /** Adds {@code by} to the integer that a key holds as text. An absent key counts as 0. The expiry is unchanged. */
    record Increment(String key, long by) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onIncrement(this);
        }
    }

    /** Sets a key's time to live, replacing any earlier one. 0 means that the key never expires. */
    record Expire(String key, long ttlMillis) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onExpire(this);
        }
    }

    /** Removes every key. */
    record Flush() implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onFlush(this);
        }
    }

    /** Applies the commands in order, or none of them if one is refused. {@link KvCodec} lists the allowed kinds. */
    record Batch(List<KvCommand> commands) implements KvCommand {

        public Batch {
            commands = List.copyOf(commands);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onBatch(this);
        }
    }

    /** Changes no key. A stamped tick only advances the log time. */
    record Tick() implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onTick(this);
        }
    }

    /**
     * A command with the leader's timestamp, in milliseconds since 1970. The log time advances first, so the command
     * does not see keys that have expired by then.
     */
    record Stamped(long atMillis, KvCommand command) implements KvCommand {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onStamped(this);
        }
    }

    /** Calls the handler's method for this kind of command. */
    <R> R dispatch(Handler<R> handler);

    /** A visitor with one method for each kind. A new kind does not compile until every handler supports it. */
    interface Handler<R> {
        R onPut(Put command);

        R onGet(Get command);

        R onDelete(Delete command);

        R onCompareAndSet(CompareAndSet command);

        R onAnnounce(Announce command);

        R onPutExpiring(PutExpiring command);

        R onIncrement(Increment command);

        R onExpire(Expire command);

        R onFlush(Flush command);

        R onBatch(Batch command);

        R onTick(Tick command);

        R onStamped(Stamped command);
    }
}
