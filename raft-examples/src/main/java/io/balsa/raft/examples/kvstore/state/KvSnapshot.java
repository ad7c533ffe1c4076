package io.balsa.raft.examples.kvstore.state;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The snapshot format. All numbers are big-endian:
 *
 * <pre>
 *   version    u8 (2)
 *   addresses  u32 count, then for each, by node id:   u64 node id, client address (encoded like a key)
 *   time       u64 the log time, in milliseconds since 1970
 *   keys       u32 count, then for each, in the order of {@link String#compareTo}:   key, expiry, u32 length of the value, value
 *   key        u16 length   UTF-8
 *   expiry     u64 the expiry time, in milliseconds since 1970; 2^63 - 1 for never
 * </pre>
 *
 * <p>Version 1, which is still read, has neither time nor expiry: its keys never expire.
 *
 * <p>The entries are sorted, so servers with the same state write the same bytes. Writing and reading both
 * stream one entry at a time.
 */
final class KvSnapshot {

    private static final int VERSION = 2;
    private static final int VERSION_WITHOUT_TIME = 1;
    private static final int MAX_ADDRESSES = 1 << 16;

    private KvSnapshot() {}

    /**
     * The contents of a snapshot other than the keys.
     *
     * @param addresses the nodes' client addresses, by id
     * @param timeMillis the log time
     */
    record Head(SortedMap<Long, String> addresses, long timeMillis) {}

    static void write(OutputStream out, Head head, SortedMap<String, KvEntry> entries) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeByte(VERSION);
        data.writeInt(head.addresses().size());
        for (Map.Entry<Long, String> address : head.addresses().entrySet()) {
            data.writeLong(address.getKey());
            writeText(data, address.getValue());
        }
        data.writeLong(head.timeMillis());
        data.writeInt(entries.size());
        for (Map.Entry<String, KvEntry> entry : entries.entrySet()) {
            writeText(data, entry.getKey());
            data.writeLong(entry.getValue().expiresAt());
            data.writeInt(entry.getValue().value().length());
            entry.getValue().value().writeTo(data);
        }
        data.flush();
    }

    /**
     * Passes each stored entry to {@code onEntry}.
     *
     * @return the rest of the snapshot's contents
     * @throws IOException if the snapshot is truncated or malformed
     */
    static Head read(InputStream in, BiConsumer<String, KvEntry> onEntry) throws IOException {
        DataInputStream data = new DataInputStream(in);
        try {
            int version = data.readUnsignedByte();
            if (version != VERSION && version != VERSION_WITHOUT_TIME) {
                throw new IOException("unsupported snapshot version " + version + "; the latest is " + VERSION);
            }
            boolean timed = version == VERSION;
            SortedMap<Long, String> addresses = new TreeMap<>();
            int count = checked(data.readInt(), MAX_ADDRESSES, "addresses");
            for (int i = 0; i < count; i++) {
                addresses.put(data.readLong(), readText(data));
            }
            long time = timed ? data.readLong() : 0;
            int keys = checked(data.readInt(), Integer.MAX_VALUE, "keys");
            for (int i = 0; i < keys; i++) {
                String key = readText(data);
                long expiresAt = timed ? data.readLong() : KvEntry.NEVER;
                int length = checked(data.readInt(), KvCodec.MAX_VALUE_BYTES, "bytes of a value");
                onEntry.accept(key, new KvEntry(readBytes(data, length), expiresAt));
            }
            return new Head(addresses, time);
        } catch (EOFException e) {
            throw new IOException("the store's snapshot is truncated", e);
        }
    }

    private static int checked(int count, int most, String what) throws IOException {
        if (count < 0 || count > most) {
            throw new IOException("a snapshot of the store cannot have " + count + " " + what);
        }
        return count;
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        Bytes bytes = Bytes.utf8(text);
        out.writeShort(bytes.length());
        bytes.writeTo(out);
    }

    private static String readText(DataInputStream in) throws IOException {
        Bytes bytes = readBytes(in, in.readUnsignedShort());
        return bytes.asText().orElseThrow(() -> new IOException("a key in the snapshot of the store is not UTF-8"));
    }

    private static Bytes readBytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return Bytes.owned(bytes);
    }
}
