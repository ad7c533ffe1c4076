package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The payload of a verdict or a resignation, each of which is a {@link EntryKind#SESSION} entry (ADR 297). All numbers are big-endian.
 *
 * <pre>
 *   verdict:      u8 4, and for each exception class: its name as in writeUTF, i32 count, and as many i64 indexes
 *   resignation:  u8 5, i64 the last index shown, i32 count, and as many i64 terms
 * </pre>
 */
public sealed interface VerdictEntry {

    /**
     * Fails earlier entries of the same log: commands, or time entries.
     *
     * @param failed by the entry's index, the class of the exception; {@link #SKIPPED} if an operator has skipped the entry
     */
    record Verdict(SortedMap<Long, String> failed) implements VerdictEntry {

        public static final String SKIPPED = "";

        private static final byte VERSION = 4;

        public Verdict {
            if (failed.isEmpty() || failed.firstKey() < 1) {
                throw new IllegalArgumentException("a verdict must name an entry, but names " + failed.keySet());
            }
            failed = Collections.unmodifiableSortedMap(new TreeMap<>(failed));
        }

        private void writeTo(DataOutput out) throws IOException {
            SortedMap<String, List<Long>> byClass = new TreeMap<>();
            failed.forEach((index, name) ->
                    byClass.computeIfAbsent(name, _ -> new ArrayList<>()).add(index));
            out.writeByte(VERSION);
            for (Map.Entry<String, List<Long>> each : byClass.entrySet()) {
                out.writeUTF(each.getKey());
                Longs.write(each.getValue(), out);
            }
        }

        private static Verdict readFrom(DataInputStream in) throws IOException {
            SortedMap<Long, String> failed = new TreeMap<>();
            while (in.available() > 0) {
                String name = in.readUTF();
                Longs.read(in).forEach(index -> failed.put(index, name));
            }
            return new Verdict(failed);
        }
    }

    /** A closing leader's word that it has shown nothing after this index, in any of the terms that it has led. */
    record Resignation(long shownIndex, List<Long> terms) implements VerdictEntry {

        private static final byte VERSION = 5;

        private void writeTo(DataOutput out) throws IOException {
            out.writeByte(VERSION);
            out.writeLong(shownIndex);
            Longs.write(terms, out);
        }

        private static Resignation readFrom(DataInput in) throws IOException {
            return new Resignation(in.readLong(), Longs.read(in));
        }
    }

    /** Whether a payload with this first byte is one of these entries. */
    static boolean isVersion(byte version) {
        return version == Verdict.VERSION || version == Resignation.VERSION;
    }

    /** The entry at this index, if it is a verdict or a resignation. Throws {@link IllegalArgumentException} if it is malformed. */
    static Optional<VerdictEntry> at(EntryRun run, long index) {
        if (run.kind() != EntryKind.SESSION) {
            return Optional.empty();
        }
        ByteBuffer payload = run.payload(index);
        return payload.hasRemaining() && isVersion(payload.get(payload.position()))
                ? Optional.of(decode(run.copyOfPayload(index)))
                : Optional.empty();
    }

    /** Like {@link #at}, for tools: a malformed entry is none. */
    static Optional<VerdictEntry> in(LogEntry entry) {
        byte[] data = entry.data();
        try {
            return entry.kind() == EntryKind.SESSION && data.length > 0 && isVersion(data[0])
                    ? Optional.of(decode(data))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static VerdictEntry decode(byte[] payload) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload));
        try {
            return in.readByte() == Verdict.VERSION ? Verdict.readFrom(in) : Resignation.readFrom(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("a verdict or a resignation is malformed", e);
        }
    }

    default byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            switch (this) {
                case Verdict verdict -> verdict.writeTo(out);
                case Resignation resignation -> resignation.writeTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
