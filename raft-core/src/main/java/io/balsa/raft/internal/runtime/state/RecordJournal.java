package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.shared.session.SessionTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores a {@link SavedState} with one record write per transaction (ADR 58). Record 0 holds the whole state, and records 1, 2, …
 * hold changes. A record with only progress is overwritten by the next one. Not thread-safe.
 *
 * <pre>
 *   u8   version: 1, plus 1 if the progress ends with the log time, plus 2 if a {@link VerdictState} follows the progress
 *   u8   flags: 1 = has the replica part, 2 = has session changes
 *   u32  the record's key
 *   …    progress, then the flagged parts; with the replica part, any {@link TermStarts} come last
 *   u32  CRC32C of the above
 * </pre>
 */
public final class RecordJournal {

    private static final int VERSION = 1;
    private static final int WITH_TIME = 1;
    private static final int WITH_VERDICTS = 2;
    private static final int REPLICA = 1;
    private static final int SESSIONS = 2;

    /**
     * Record 0 is rewritten when the journal exceeds twice the size of the session table plus this many bytes. It is
     * also rewritten when the journal has {@link #MAX_RECORDS} records.
     */
    private static final int SLACK_BYTES = 64 << 10;

    private static final int MAX_RECORDS = 8192;

    private SavedState.@Nullable Replica replica;
    private TermStarts terms = TermStarts.NONE;
    private VerdictState verdicts = VerdictState.NONE; // of the last record that was read
    private int storedCount;
    private int nextKey;
    private long bytesBeforeNextKey;

    /**
     * Decodes the stored records, of which there must be at least one. Later updates continue the same journal.
     *
     * @throws IOException if a record is missing, corrupt or of a later version. For a missing or corrupt record, the
     *     cause is a {@link CorruptStateException}
     */
    public SavedState read(Map<Long, byte[]> records) throws IOException {
        SessionTable sessions = new SessionTable();
        SavedState.Progress progress = null;
        for (int key = 0; key < records.size(); key++) {
            byte[] record = records.get((long) key);
            if (record == null) {
                throw corrupt("record " + key + " is missing");
            }
            try {
                progress = read(key, record, sessions);
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException("record " + key + " is invalid: " + e.getMessage(), e);
            }
        }
        return new SavedState(
                Objects.requireNonNull(progress), Objects.requireNonNull(replica), sessions, terms, verdicts);
    }

    private SavedState.Progress read(int key, byte[] record, SessionTable sessions) throws IOException {
        int length = record.length - Integer.BYTES;
        if (length <= 0 || ByteBuffer.wrap(record).getInt(length) != checksum(record, length)) {
            throw corrupt("checksum mismatch");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(record, 0, length));
        int version = in.readUnsignedByte();
        if (version < VERSION || version > VERSION + WITH_TIME + WITH_VERDICTS) {
            throw new IOException("a later release wrote it, in version " + version);
        }
        int flags = in.readUnsignedByte();
        if (in.readInt() != key || key != nextKey || (key == 0 && flags != (REPLICA | SESSIONS))) {
            throw corrupt("it is out of sequence");
        }
        SavedState.Progress progress = SavedState.Progress.readFrom(in, ((version - VERSION) & WITH_TIME) != 0);
        verdicts = ((version - VERSION) & WITH_VERDICTS) != 0 ? VerdictState.readFrom(in) : VerdictState.NONE;
        if ((flags & REPLICA) != 0) {
            replica = SavedState.Replica.readFrom(in);
        }
        if ((flags & SESSIONS) != 0) {
            sessions.readChanges(in);
        }
        if ((flags & REPLICA) != 0) {
            terms = TermStarts.decode(ByteBuffer.wrap(in.readAllBytes()));
        }
        count(flags, record);
        return progress;
    }

    private static IOException corrupt(String finding) {
        return new IOException(finding, new CorruptStateException("the database's records are corrupt: " + finding));
    }

    /** Starts a new journal, whatever the database holds. */
    public RecordChanges replace(SavedState state) {
        return new RecordChanges(true, List.of(), restart(state));
    }

    /** The changes since the state was last read or written. */
    public RecordChanges update(SavedState state) {
        if (nextKey >= MAX_RECORDS || bytesBeforeNextKey > 2 * state.sessions().sizeBytes() + SLACK_BYTES) {
            List<Long> obsolete = LongStream.range(1, storedCount).boxed().toList();
            return new RecordChanges(false, obsolete, restart(state));
        }
        int flags = (state.replica().equals(replica) && state.terms().equals(terms) ? 0 : REPLICA)
                | (state.sessions().hasChanges() ? SESSIONS : 0);
        return new RecordChanges(false, List.of(), append(flags, state));
    }

    private Map<Long, byte[]> restart(SavedState state) {
        nextKey = 0;
        bytesBeforeNextKey = 0;
        state.sessions().markAllChanged();
        return append(REPLICA | SESSIONS, state);
    }

    private Map<Long, byte[]> append(int flags, SavedState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION
                    + (state.progress().time() > 0 ? WITH_TIME : 0)
                    + (state.verdicts().isEmpty() ? 0 : WITH_VERDICTS));
            out.writeByte(flags);
            out.writeInt(nextKey);
            state.progress().writeTo(out);
            if (!state.verdicts().isEmpty()) {
                state.verdicts().writeTo(out);
            }
            if ((flags & REPLICA) != 0) {
                state.replica().writeTo(out);
            }
            if ((flags & SESSIONS) != 0) {
                state.sessions().writeChanges(out);
            }
            if ((flags & REPLICA) != 0) {
                out.write(state.terms().encode());
            }
            out.writeInt(0); // becomes the checksum
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a record", e);
        }
        byte[] record = bytes.toByteArray();
        int length = record.length - Integer.BYTES;
        ByteBuffer.wrap(record).putInt(length, checksum(record, length));
        Map<Long, byte[]> put = Map.of((long) nextKey, record);
        replica = state.replica();
        terms = state.terms();
        count(flags, record);
        return put;
    }

    private void count(int flags, byte[] record) {
        storedCount = nextKey + 1;
        if (flags != 0) {
            nextKey++;
            bytesBeforeNextKey += record.length;
        }
    }

    private static int checksum(byte[] record, int length) {
        CRC32C crc = new CRC32C();
        crc.update(record, 0, length);
        return (int) crc.getValue();
    }

    /** A canonical encoding of the parts of the records that must be equal on all replicas at the same index. */
    public static byte[] replicatedBytes(Map<Long, byte[]> records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            SavedState state = new RecordJournal().read(records);
            out.writeLong(state.last().index());
            out.writeLong(state.last().term());
            out.writeLong(
                    state.progress().hashes().map(hashes -> hashes.lastHash()).orElse(0L));
            out.writeLong(state.replica().membershipIndex());
            out.write(state.replica().group().encode());
            state.sessions().capture().writeTo(out);
            if (state.progress().time() > 0) {
                out.writeLong(state.progress().time());
            }
            if (!state.verdicts().isEmpty()) {
                state.verdicts().writeTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
