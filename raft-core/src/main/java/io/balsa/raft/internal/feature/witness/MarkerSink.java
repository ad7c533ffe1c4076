package io.balsa.raft.internal.feature.witness;

import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot for a witness. It reads only the library's sections, which come first, and stores a marker at the same position. The
 * witness then acknowledges that position, which ends the transfer.
 */
public final class MarkerSink implements SnapshotSink {

    private final Storage storage;
    private final SnapshotInfo announced;
    private final SnapshotHead head = new SnapshotHead();
    private long receivedBytes;
    private byte @Nullable [] marker;

    private MarkerSink(Storage storage, SnapshotInfo announced) {
        this.storage = storage;
        this.announced = announced;
    }

    /** A view of the storage that stores a marker for each snapshot that it receives. */
    public static Storage before(Storage storage) {
        return new ForwardingStorage(storage) {
            @Override
            public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                return new MarkerSink(storage, announced);
            }
        };
    }

    @Override
    public long position() {
        return marker == null ? receivedBytes : announced.sizeBytes();
    }

    @Override
    public void write(ByteBuffer bytes) {
        receivedBytes += bytes.remaining();
        try {
            head.push(bytes);
            if (head.isComplete()) {
                marker = markerOf(ReplicatedState.parse(head.sections()));
            } else if (receivedBytes >= announced.sizeBytes()) {
                throw new IOException("it ends before the last section");
            }
        } catch (IOException e) {
            throw new DamagedSnapshotException("the start of the " + announced + " is unusable: " + e.getMessage());
        }
        bytes.position(bytes.limit());
    }

    private static byte[] markerOf(ReplicatedState.Sections sections) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, ReplicatedState.marker(sections.group(), sections.terms()), _ -> {});
        return out.toByteArray();
    }

    @Override
    public SnapshotInfo commit() {
        byte[] bytes = Objects.requireNonNull(marker);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        int crc = (int) checksum.getValue();
        SnapshotInfo info = new SnapshotInfo(
                announced.last(), announced.membershipIndex(), announced.membership(), bytes.length, crc);
        try (SnapshotSink sink = storage.receiveSnapshot(info)) {
            sink.write(ByteBuffer.wrap(bytes).position((int) sink.position()));
            return sink.commit();
        }
    }

    @Override
    public void close() {
        head.close();
    }
}
