package io.balsa.raft.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.coordination.Tables.KeyRow;
import io.balsa.raft.coordination.Tables.LeaseRow;
import io.balsa.raft.coordination.Tables.RequestRow;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The snapshot of the state machine. Numbers are big-endian, and strings are {@link Text}. Equal states give equal bytes.
 *
 * <pre>
 * int magic, int version, long last revision
 * int count, then by id:    long id, long time to live, long deadline, long highest request number
 * int count, then by key:   key, value, long revision, long lease
 * int count, then by token: long token, long lease, long number, lock name, value
 * int count, then by id:    long id of a revoked lease (only in version 2)
 * </pre>
 *
 * <p>Version 2 is written only while a lease is revoked. That needs library level 4, so earlier releases never meet it.
 */
final class SnapshotFormat {

    private static final int MAGIC = 0x42434f4f; // "BCOO"
    private static final int VERSION = 1;
    private static final int VERSION_WITH_REVOCATIONS = 2;

    private SnapshotFormat() {}

    static void write(Tables.Image image, OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream));
        out.writeInt(MAGIC);
        boolean hasRevocations = image.revokedLeases().size() > 0;
        out.writeInt(hasRevocations ? VERSION_WITH_REVOCATIONS : VERSION);
        out.writeLong(image.lastRevision());
        out.writeInt(Math.toIntExact(image.leases().size()));
        for (LeaseRow lease : image.leases().from(0L)) {
            out.writeLong(lease.id());
            out.writeLong(lease.timeToLiveMillis());
            out.writeLong(lease.deadline());
            out.writeLong(lease.highestNumber());
        }
        out.writeInt(Math.toIntExact(image.keys().size()));
        for (KeyRow key : image.keys().from("")) {
            writeText(out, key.key());
            writeText(out, key.value());
            out.writeLong(key.revision());
            out.writeLong(key.lease());
        }
        out.writeInt(Math.toIntExact(image.requests().size()));
        for (RequestRow request : image.requests().from(0L)) {
            out.writeLong(request.token());
            out.writeLong(request.lease());
            out.writeLong(request.number());
            writeText(out, request.name());
            writeText(out, request.value());
        }
        if (hasRevocations) {
            out.writeInt(Math.toIntExact(image.revokedLeases().size()));
            for (long lease : image.revokedLeases().from(0L)) {
                out.writeLong(lease);
            }
        }
        out.flush();
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static Tables read(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(stream));
        if (in.readInt() != MAGIC) {
            throw new IOException("the snapshot was not written by a CoordinationStateMachine");
        }
        int version = in.readInt();
        if (version != VERSION && version != VERSION_WITH_REVOCATIONS) {
            throw new IOException("the coordination snapshot has version " + version + ", but this release reads only "
                    + VERSION + " and " + VERSION_WITH_REVOCATIONS + "; upgrade this server");
        }
        try {
            long lastRevision = in.readLong();
            Tables tables = new Tables(lastRevision);
            readLeases(in, tables);
            readKeys(in, tables, lastRevision);
            readRequests(in, tables, lastRevision);
            if (version == VERSION_WITH_REVOCATIONS) {
                readRevocations(in, tables);
            }
            require(in.read() < 0, "bytes follow its end");
            return tables;
        } catch (IllegalArgumentException e) {
            throw new IOException("the coordination snapshot is invalid: " + e.getMessage(), e);
        }
    }

    private static void readLeases(DataInputStream in, Tables tables) throws IOException {
        for (int left = readCount(in, Limits.MAX_LEASES); left > 0; left--) {
            Operation.Grant grant = new Operation.Grant(in.readLong(), in.readLong());
            require(tables.lease(grant.lease()) == null, "a lease is listed twice");
            tables.putLease(new LeaseRow(grant.lease(), grant.timeToLiveMillis(), in.readLong(), in.readLong()));
        }
    }

    private static void readKeys(DataInputStream in, Tables tables, long lastRevision) throws IOException {
        for (int left = readCount(in, Limits.MAX_KEYS); left > 0; left--) {
            KeyValue entry = new KeyValue(readText(in, Text.KEY), readText(in, Text.VALUE), in.readLong());
            long lease = in.readLong();
            require(entry.revision() > 0 && entry.revision() <= lastRevision, "a revision is out of range");
            require(lease == Operation.NO_LEASE || tables.lease(lease) != null, "a key has an unknown lease");
            require(tables.key(entry.key()) == null, "a key is listed twice");
            tables.putKey(new KeyRow(entry, lease));
        }
    }

    private static void readRequests(DataInputStream in, Tables tables, long lastRevision) throws IOException {
        long lastToken = 0;
        for (int left = readCount(in, Limits.MAX_REQUESTS); left > 0; left--) {
            RequestRow row = new RequestRow(
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    readText(in, Text.LOCK_NAME),
                    readText(in, Text.VALUE));
            require(row.token() > lastToken && row.token() <= lastRevision, "a token is out of order");
            require(tables.lease(row.lease()) != null, "a lock request has an unknown lease");
            require(tables.request(row.lease(), row.number()) == null, "a lock request is listed twice");
            tables.addRequest(row);
            lastToken = row.token();
        }
    }

    private static void readRevocations(DataInputStream in, Tables tables) throws IOException {
        for (int left = readCount(in, tables.leaseCount()); left > 0; left--) {
            long lease = in.readLong();
            require(tables.lease(lease) != null, "a revoked lease is unknown");
            require(!tables.isRevoked(lease), "a revoked lease is listed twice");
            tables.markRevoked(lease);
        }
    }

    private static int readCount(DataInputStream in, int max) throws IOException {
        int count = in.readInt();
        require(count >= 0 && count <= max, "a count is out of range");
        return count;
    }

    private static String readText(DataInputStream in, Text kind) throws IOException {
        int size = in.readInt();
        kind.checkSize(size);
        byte[] bytes = new byte[size];
        in.readFully(bytes);
        return kind.decode(bytes);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
