package io.balsa.raft.coordination;

import java.nio.ByteBuffer;

/** A command of the state machine. The constructors validate, for the client and for {@link #decode} alike. */
sealed interface Operation {

    /** The lease of a key that has none. */
    long NO_LEASE = 0;

    /** The expected revision of an unconditional write. */
    long ANY_REVISION = -1;

    byte[] encode();

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly one valid command. */
    static Operation decode(ByteBuffer in) {
        return Envelope.open(in, "command", type -> switch (type) {
            case 1 -> new Grant(in.getLong(), in.getLong());
            case 2 -> new Renew(in.getLong());
            case 3 -> new Revoke(in.getLong());
            case 4 -> new Put(Text.KEY.read(in), Text.VALUE.read(in), in.getLong(), in.getLong());
            case 5 -> new Delete(Text.KEY.read(in), in.getLong());
            case 6 -> new Acquire(in.getLong(), in.getLong(), Text.LOCK_NAME.read(in), Text.VALUE.read(in));
            case 7 -> new Release(in.getLong(), in.getLong());
            case 8 -> new EndRenewals(in.getLong());
            default -> throw new IllegalArgumentException("unknown type of coordination command: " + type);
        });
    }

    private static void requireAtLeast(long least, long value, String name) {
        if (value < least) {
            throw new IllegalArgumentException(name + " must be at least " + least + ", but is " + value);
        }
    }

    /** Creates a lease. The client draws the id at random, because a log index can repeat after a restore. */
    record Grant(long lease, long timeToLiveMillis) implements Operation {
        public Grant {
            requireAtLeast(1, lease, "a lease id");
            if (timeToLiveMillis < Limits.MIN_TIME_TO_LIVE_MILLIS
                    || timeToLiveMillis > Limits.MAX_TIME_TO_LIVE_MILLIS) {
                throw new IllegalArgumentException(
                        "a time to live must be 500 ms to 24 hours, but is " + timeToLiveMillis + " ms");
            }
        }

        @Override
        public byte[] encode() {
            return Envelope.of(1).number(lease).number(timeToLiveMillis).bytes();
        }
    }

    record Renew(long lease) implements Operation {
        public Renew {
            requireAtLeast(1, lease, "a lease id");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(2).number(lease).bytes();
        }

        static boolean matches(ByteBuffer command) {
            return Envelope.matches(command, 2, Long.BYTES);
        }
    }

    record Revoke(long lease) implements Operation {
        public Revoke {
            requireAtLeast(1, lease, "a lease id");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(3).number(lease).bytes();
        }
    }

    /**
     * An operator's revocation, from library level 4. Unlike the sender of {@link Revoke}, the owner still trusts the lease, so its
     * keys and holds stay until its deadline. The reply has the milliseconds of log time until then.
     */
    record EndRenewals(long lease) implements Operation {
        public EndRenewals {
            requireAtLeast(1, lease, "a lease id");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(8).number(lease).bytes();
        }
    }

    record Put(String key, String value, long lease, long expectedRevision) implements Operation {
        public Put {
            Text.KEY.check(key);
            Text.VALUE.check(value);
            requireAtLeast(NO_LEASE, lease, "a lease id");
            requireAtLeast(ANY_REVISION, expectedRevision, "a revision");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(4)
                    .text(key)
                    .text(value)
                    .number(lease)
                    .number(expectedRevision)
                    .bytes();
        }
    }

    record Delete(String key, long expectedRevision) implements Operation {
        public Delete {
            Text.KEY.check(key);
            requireAtLeast(ANY_REVISION, expectedRevision, "a revision");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(5).text(key).number(expectedRevision).bytes();
        }
    }

    /** Joins a lock's queue. The lease and the number identify the request; each lease numbers its requests upwards. */
    record Acquire(long lease, long number, String name, String value) implements Operation {
        public Acquire {
            requireAtLeast(1, lease, "a lease id");
            requireAtLeast(1, number, "a request number");
            Text.LOCK_NAME.check(name);
            Text.VALUE.check(value);
        }

        @Override
        public byte[] encode() {
            return Envelope.of(6)
                    .number(lease)
                    .number(number)
                    .text(name)
                    .text(value)
                    .bytes();
        }
    }

    /** Ends a request, whether it holds the lock, waits, or has not arrived yet. */
    record Release(long lease, long number) implements Operation {
        public Release {
            requireAtLeast(1, lease, "a lease id");
            requireAtLeast(1, number, "a request number");
        }

        @Override
        public byte[] encode() {
            return Envelope.of(7).number(lease).number(number).bytes();
        }
    }
}
