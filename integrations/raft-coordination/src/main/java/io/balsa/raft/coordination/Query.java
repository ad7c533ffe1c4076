package io.balsa.raft.coordination;

import java.nio.ByteBuffer;

/**
 * A query of the state machine. {@link RequestStatus} is answered with a {@link Reply}, an {@link Inspection} with a {@link Page}, and
 * the others with a {@link Listing}.
 */
sealed interface Query {

    byte[] encode();

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly one valid query. */
    static Query decode(ByteBuffer in) {
        return Envelope.open(in, "query", type -> switch (type) {
            case 65 -> new Get(Text.KEY.read(in));
            case 66 -> new Scan(Text.PREFIX.read(in));
            case 67 -> new HolderOf(Text.LOCK_NAME.read(in));
            case 68 -> new RequestStatus(in.getLong(), in.getLong());
            case 69 -> new KeysAfter(Text.PREFIX.read(in), Text.PREFIX.read(in));
            case 70 -> new LeasesBetween(in.getLong(), in.getLong());
            case 71 -> new RequestsAfter(Text.PREFIX.read(in), Text.PREFIX.read(in), in.getLong());
            default -> throw new IllegalArgumentException("unknown type of coordination query: " + type);
        });
    }

    record Get(String key) implements Query {
        public Get {
            Text.KEY.check(key);
        }

        @Override
        public byte[] encode() {
            return Envelope.of(65).text(key).bytes();
        }
    }

    record Scan(String prefix) implements Query {
        public Scan {
            Text.PREFIX.check(prefix);
        }

        @Override
        public byte[] encode() {
            return Envelope.of(66).text(prefix).bytes();
        }
    }

    record HolderOf(String name) implements Query {
        public HolderOf {
            Text.LOCK_NAME.check(name);
        }

        @Override
        public byte[] encode() {
            return Envelope.of(67).text(name).bytes();
        }
    }

    /** Whether a request holds its lock, and its lease is alive. The answer omits the position, so a release wakes one waiter. */
    record RequestStatus(long lease, long number) implements Query {
        @Override
        public byte[] encode() {
            return Envelope.of(68).number(lease).number(number).bytes();
        }
    }

    /** An operator's query for one page of a table. */
    sealed interface Inspection extends Query {}

    /** The keys with a prefix that follow {@code key}. */
    record KeysAfter(String prefix, String key) implements Inspection {
        @Override
        public byte[] encode() {
            return Envelope.of(69).text(prefix).text(key).bytes();
        }
    }

    /** The leases in a range of ids, which includes both ends. */
    record LeasesBetween(long first, long last) implements Inspection {
        @Override
        public byte[] encode() {
            return Envelope.of(70).number(first).number(last).bytes();
        }
    }

    /** The requests for the locks with a prefix that follow this name and token. */
    record RequestsAfter(String prefix, String name, long token) implements Inspection {
        @Override
        public byte[] encode() {
            return Envelope.of(71).text(prefix).text(name).number(token).bytes();
        }
    }
}
