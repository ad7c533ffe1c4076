package io.balsa.raft.internal.feature.witness;

import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent.Section;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.shared.session.SessionSection;
import io.balsa.raft.storage.FileManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Collects the library's sections from the chunks of a {@linkplain SnapshotContent snapshot}. It keeps nothing of what can be
 * large, and what a witness does not need: a file set's manifest, the sessions and the result hashes. Not thread-safe.
 */
final class SnapshotHead implements AutoCloseable {

    private static final int INFLATED_BYTES = 16 * 1024;

    private final PushReader header = new PushReader();
    private final PushReader body = new PushReader();
    private final SnapshotContent.SectionLimit limit = new SnapshotContent.SectionLimit();
    private final List<Section> sections = new ArrayList<>();
    private @Nullable Inflater inflater;
    private long sectionEnd; // as a position in the body

    SnapshotHead() {
        header.read(SnapshotContent.HEADER_BYTES, this::onStart);
        nextSection();
    }

    /** Whether all sections have arrived. */
    boolean isComplete() {
        return body.isFinished();
    }

    List<Section> sections() {
        return List.copyOf(sections);
    }

    /** Takes the snapshot's next bytes, and throws if they are malformed. */
    void push(ByteBuffer chunk) throws IOException {
        header.push(chunk);
        if (inflater == null) {
            body.push(chunk);
        } else {
            inflate(inflater, chunk);
        }
    }

    private void inflate(Inflater stream, ByteBuffer chunk) throws IOException {
        stream.setInput(chunk);
        ByteBuffer inflated = ByteBuffer.allocate(INFLATED_BYTES);
        try {
            while (!isComplete() && stream.inflate(inflated.clear()) > 0) {
                body.push(inflated.flip());
            }
        } catch (DataFormatException e) {
            throw new IOException("the compressed data is corrupt: " + e.getMessage(), e);
        }
        if (!isComplete() && (stream.finished() || stream.needsDictionary())) {
            throw new IOException("the compressed data ends before the last section");
        }
    }

    private void onStart(ByteBuffer start) throws IOException {
        if (SnapshotContent.hasMagic(start)) {
            onHeader(start);
            return;
        }
        ByteBuffer prefix = ByteBuffer.allocate(FileManifest.PREFIX_BYTES).put(start);
        header.read(prefix.remaining(), rest -> skipManifest(prefix.put(rest).array()));
    }

    /** The library's file comes first in a file set. */
    private void skipManifest(byte[] prefix) throws IOException {
        header.skip(
                FileManifest.encodedBytes(prefix) - prefix.length,
                _ -> header.read(SnapshotContent.HEADER_BYTES, this::onHeader));
    }

    private void onHeader(ByteBuffer bytes) throws IOException {
        inflater = SnapshotContent.isDeflated(bytes) ? new Inflater() : null;
    }

    private void nextSection() {
        body.read(Short.BYTES, bytes -> {
            int id = Short.toUnsignedInt(bytes.getShort());
            if (id != 0) {
                body.read(Integer.BYTES, length -> onSection(id, length.getInt()));
            }
        });
    }

    private void onSection(int id, int length) throws IOException {
        limit.take(id, length);
        sectionEnd = body.position() + length;
        switch (id) {
            case ReplicatedState.SESSIONS ->
                body.read(
                        inSection(SessionSection.HEAD_BYTES),
                        head -> skipSessions(SessionSection.sessionsAfter(head), 0));
            case ReplicatedState.HASHES -> body.skip(length, _ -> nextSection());
            default -> keep(id, length);
        }
    }

    /** Skips the rest of one session's results, and then whole sessions. At library level 1 the group state follows them. */
    private void skipSessions(int sessions, int results) throws IOException {
        if (results > 0) {
            body.read(
                    inSection(SessionSection.RESULT_BYTES),
                    result -> body.skip(
                            inSection(SessionSection.bytesAfter(result)), _ -> skipSessions(sessions, results - 1)));
        } else if (sessions > 0) {
            body.read(
                    inSection(SessionSection.SESSION_BYTES),
                    session -> skipSessions(sessions - 1, SessionSection.resultsAfter(session)));
        } else if (body.position() < sectionEnd) {
            keep(ReplicatedState.GROUP, (int) (sectionEnd - body.position()));
        } else {
            nextSection();
        }
    }

    private int inSection(int bytes) throws IOException {
        if (bytes > sectionEnd - body.position()) {
            throw new IOException("the sessions reach beyond their section");
        }
        return bytes;
    }

    private void keep(int id, int length) {
        body.read(length, bytes -> {
            byte[] content = new byte[length];
            bytes.get(content);
            sections.add(new Section(id, content));
            nextSection();
        });
    }

    @Override
    public void close() {
        if (inflater != null) {
            inflater.end();
        }
    }
}
