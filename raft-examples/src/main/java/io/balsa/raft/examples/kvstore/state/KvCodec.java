package io.balsa.raft.examples.kvstore.state;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Commands and results as bytes. All numbers are big-endian:
 *
 * <pre>
 *   command  u8 version (1)   u8 kind   then by kind:
 *     1 put              key, value
 *     2 get              key
 *     3 delete           key
 *     4 compare-and-set  key, expected value or absent, new value or absent
 *     5 announce         u64 node id, client address (encoded like a key)
 *     6 put, expiring    key, duration, value
 *     7 increment        key, i64 amount
 *     8 expire           key, duration, or 0 for never
 *     9 flush
 *    10 batch            u16 count, then each command without its version; only kinds 1 to 4 and 6 to 8
 *    11 tick
 *    12 stamped          time, then a command of another kind without its version
 *   result   u8 version (1)   u8 status   value or absent
 *   results  the value of a batch's result; for each command:   u8 status   value or absent
 *   duration u64 milliseconds; a time is u64 milliseconds since 1970; both are below 2^53
 *   key      u16 length (1 to 1024)   UTF-8
 *   value    u32 length (at most 1 MiB; -1 for absent)   bytes
 * </pre>
 */
public final class KvCodec {

    /** The maximum length of a key, in bytes of UTF-8. */
    public static final int MAX_KEY_BYTES = 1024;

    /** The maximum length of a value, in bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 20;

    /** The maximum duration and timestamp, in milliseconds. */
    public static final long MAX_MILLIS = (1L << 53) - 1;

    /**
     * The maximum length of a command. A compare-and-set or a batch arrives as one JSON body of at most
     * {@link #MAX_VALUE_BYTES}, so its values together are no longer than the value of a put.
     */
    public static final int MAX_COMMAND_BYTES = MAX_VALUE_BYTES + MAX_KEY_BYTES + 64;

    private static final byte VERSION = 1;
    private static final int ABSENT = -1;

    private static final byte PUT = 1;
    private static final byte GET = 2;
    private static final byte DELETE = 3;
    private static final byte COMPARE_AND_SET = 4;
    private static final byte ANNOUNCE = 5;
    private static final byte PUT_EXPIRING = 6;
    private static final byte INCREMENT = 7;
    private static final byte EXPIRE = 8;
    private static final byte FLUSH = 9;
    private static final byte BATCH = 10;
    private static final byte TICK = 11;
    private static final byte STAMPED = 12;

    private KvCodec() {}

    public static byte[] encode(KvCommand command) {
        return new Encoder().write(command);
    }

    /**
     * Decodes the output of {@link #encode(KvCommand)}.
     *
     * @throws IllegalArgumentException if the bytes are not a valid command
     */
    static KvCommand decodeCommand(ByteBuffer in) {
        try {
            checkVersion(in.get());
            KvCommand command = decodeBody(in.get(), in);
            checkEnd(in);
            return command;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the bytes of a command end too soon", e);
        }
    }

    private static KvCommand decodeBody(byte kind, ByteBuffer in) {
        return switch (kind) {
            case PUT -> new KvCommand.Put(takeKey(in), takePresentValue(in));
            case GET -> new KvCommand.Get(takeKey(in));
            case DELETE -> new KvCommand.Delete(takeKey(in));
            case COMPARE_AND_SET -> new KvCommand.CompareAndSet(takeKey(in), takeValue(in), takeValue(in));
            case ANNOUNCE -> new KvCommand.Announce(in.getLong(), takeKey(in));
            case PUT_EXPIRING -> new KvCommand.PutExpiring(takeKey(in), takeMillis(in, 1), takePresentValue(in));
            case INCREMENT -> new KvCommand.Increment(takeKey(in), in.getLong());
            case EXPIRE -> new KvCommand.Expire(takeKey(in), takeMillis(in, 0));
            case FLUSH -> new KvCommand.Flush();
            case BATCH -> new KvCommand.Batch(takeBatch(in));
            case TICK -> new KvCommand.Tick();
            case STAMPED -> new KvCommand.Stamped(takeMillis(in, 0), decodeBody(takeKind(in, STAMPED), in));
            default -> throw new IllegalArgumentException("no command has the kind " + kind);
        };
    }

    private static List<KvCommand> takeBatch(ByteBuffer in) {
        int count = Short.toUnsignedInt(in.getShort());
        List<KvCommand> commands = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            commands.add(decodeBody(takeKind(in, ANNOUNCE, FLUSH, BATCH, TICK, STAMPED), in));
        }
        return commands;
    }

    private static byte takeKind(ByteBuffer in, byte... banned) {
        byte kind = in.get();
        for (byte other : banned) {
            if (kind == other) {
                throw new IllegalArgumentException("a command of the kind " + kind + " cannot be within another");
            }
        }
        return kind;
    }

    private static long takeMillis(ByteBuffer in, long least) {
        long millis = in.getLong();
        if (millis < least || millis > MAX_MILLIS) {
            throw new IllegalArgumentException(millis + " milliseconds are too few or too many");
        }
        return millis;
    }

    public static byte[] encode(KvResult result) {
        ByteBuffer out = ByteBuffer.allocate(1 + sizeOf(result));
        out.put(VERSION);
        putResult(out, result);
        return out.array();
    }

    /** Encodes the results of a batch as one value. */
    static Bytes encodeAll(List<KvResult> results) {
        ByteBuffer out =
                ByteBuffer.allocate(results.stream().mapToInt(KvCodec::sizeOf).sum());
        results.forEach(result -> putResult(out, result));
        return Bytes.owned(out.array());
    }

    /**
     * Decodes the output of {@link #encodeAll}.
     *
     * @throws IllegalArgumentException if the bytes are not valid results
     */
    public static List<KvResult> decodeAll(Bytes bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes.toArray());
        List<KvResult> results = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                results.add(takeResult(in));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the bytes of results end too soon", e);
        }
        return results;
    }

    /** Returns the encoded size of one result within a batch. */
    static int sizeOf(KvResult result) {
        return 1 + sizeOf(result.value());
    }

    private static void putResult(ByteBuffer out, KvResult result) {
        out.put(result.status().code());
        putValue(out, result.value());
    }

    private static KvResult takeResult(ByteBuffer in) {
        return new KvResult(KvResult.Status.ofCode(in.get()), takeValue(in));
    }

    /**
     * Decodes the output of {@link #encode(KvResult)}.
     *
     * @throws IllegalArgumentException if the bytes are not a valid result
     */
    public static KvResult decodeResult(byte[] bytes) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            checkVersion(in.get());
            KvResult result = takeResult(in);
            checkEnd(in);
            return result;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the bytes of a result end too soon", e);
        }
    }

    private static void checkVersion(byte version) {
        if (version != VERSION) {
            throw new IllegalArgumentException("version " + version + " is not known here, only " + VERSION);
        }
    }

    private static void checkEnd(ByteBuffer in) {
        if (in.hasRemaining()) {
            throw new IllegalArgumentException(in.remaining() + " bytes too many");
        }
    }

    private static String takeKey(ByteBuffer in) {
        int length = Short.toUnsignedInt(in.getShort());
        if (length < 1 || length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("a key has 1 to " + MAX_KEY_BYTES + " bytes, not " + length);
        }
        return Bytes.take(in, length)
                .asText()
                .orElseThrow(() -> new IllegalArgumentException("a key must be UTF-8 text"));
    }

    private static Bytes takePresentValue(ByteBuffer in) {
        return takeValue(in).orElseThrow(() -> new IllegalArgumentException("a put needs a value"));
    }

    private static Optional<Bytes> takeValue(ByteBuffer in) {
        int length = in.getInt();
        if (length == ABSENT) {
            return Optional.empty();
        }
        if (length < 0 || length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("a value has at most " + MAX_VALUE_BYTES + " bytes, not " + length);
        }
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return Optional.of(Bytes.take(in, length));
    }

    private static int sizeOf(Optional<Bytes> value) {
        return Integer.BYTES + value.map(Bytes::length).orElse(0);
    }

    private static void putValue(ByteBuffer out, Optional<Bytes> value) {
        out.putInt(value.map(Bytes::length).orElse(ABSENT));
        value.ifPresent(present -> present.writeTo(out));
    }

    /** Writes each kind of command. */
    @SuppressWarnings("ByteBufferBackingArray") // begin() allocates a buffer of the exact size
    private static final class Encoder {

        byte[] write(KvCommand command) {
            return switch (command) {
                case KvCommand.Put put -> onPut(put);
                case KvCommand.Get get -> begin(GET, get.key(), 0).array();
                case KvCommand.Delete delete -> begin(DELETE, delete.key(), 0).array();
                case KvCommand.CompareAndSet set -> onCompareAndSet(set);
                case KvCommand.Announce announce -> onAnnounce(announce);
                case KvCommand.PutExpiring expiring -> onPutExpiring(expiring);
                case KvCommand.Increment increment ->
                    begin(INCREMENT, increment.key(), Long.BYTES)
                            .putLong(increment.by())
                            .array();
                case KvCommand.Expire expire ->
                    begin(EXPIRE, expire.key(), Long.BYTES)
                            .putLong(expire.ttlMillis())
                            .array();
                case KvCommand.Flush _ -> new byte[] {VERSION, FLUSH};
                case KvCommand.Batch batch -> onBatch(batch);
                case KvCommand.Tick _ -> new byte[] {VERSION, TICK};
                case KvCommand.Stamped stamped -> onStamped(stamped);
            };
        }

        private byte[] onPut(KvCommand.Put command) {
            Optional<Bytes> value = Optional.of(command.value());
            ByteBuffer out = begin(PUT, command.key(), sizeOf(value));
            putValue(out, value);
            return out.array();
        }

        private byte[] onCompareAndSet(KvCommand.CompareAndSet command) {
            ByteBuffer out = begin(COMPARE_AND_SET, command.key(), sizeOf(command.expect()) + sizeOf(command.value()));
            putValue(out, command.expect());
            putValue(out, command.value());
            return out.array();
        }

        private byte[] onAnnounce(KvCommand.Announce command) {
            Bytes address = Bytes.utf8(command.clientAddress());
            ByteBuffer out = ByteBuffer.allocate(2 + Long.BYTES + Short.BYTES + address.length());
            out.put(VERSION).put(ANNOUNCE).putLong(command.nodeId());
            out.putShort((short) address.length());
            address.writeTo(out);
            return out.array();
        }

        private byte[] onPutExpiring(KvCommand.PutExpiring command) {
            Optional<Bytes> value = Optional.of(command.value());
            ByteBuffer out = begin(PUT_EXPIRING, command.key(), Long.BYTES + sizeOf(value));
            putValue(out.putLong(command.ttlMillis()), value);
            return out.array();
        }

        private byte[] onBatch(KvCommand.Batch command) {
            List<byte[]> all = command.commands().stream().map(KvCodec::encode).toList();
            int length = all.stream().mapToInt(one -> one.length - 1).sum();
            ByteBuffer out = ByteBuffer.allocate(2 + Short.BYTES + length);
            out.put(VERSION).put(BATCH).putShort((short) all.size());
            all.forEach(one -> out.put(one, 1, one.length - 1));
            return out.array();
        }

        private byte[] onStamped(KvCommand.Stamped command) {
            byte[] stamped = encode(command.command());
            return ByteBuffer.allocate(2 + Long.BYTES + stamped.length - 1)
                    .put(VERSION)
                    .put(STAMPED)
                    .putLong(command.atMillis())
                    .put(stamped, 1, stamped.length - 1)
                    .array();
        }

        private static ByteBuffer begin(byte kind, String key, int more) {
            Bytes bytes = Bytes.utf8(key);
            ByteBuffer out = ByteBuffer.allocate(2 + Short.BYTES + bytes.length() + more);
            out.put(VERSION).put(kind).putShort((short) bytes.length());
            bytes.writeTo(out);
            return out;
        }
    }
}
