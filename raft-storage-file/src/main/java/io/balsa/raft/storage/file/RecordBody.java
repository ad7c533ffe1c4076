package io.balsa.raft.storage.file;

import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The body of a log record: an encoded run, unchanged. */
final class RecordBody {

    private RecordBody() {}

    /** Decodes the run, or returns empty if it is corrupt or does not match the header. */
    static Optional<EntryRun> decode(RecordHeader header, ByteBuffer bytes) {
        try {
            return Optional.of(EntryRun.decode(bytes)).filter(run -> run.checksum() == header.bodyChecksum());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
