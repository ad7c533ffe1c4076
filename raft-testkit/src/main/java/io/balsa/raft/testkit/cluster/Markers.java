package io.balsa.raft.testkit.cluster;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.InflaterInputStream;

/** Reads a snapshot's sections as {@code docs/internals/storage-format.md} specifies them, without the library's code. */
final class Markers {

    private static final int MAGIC = 0x424C5353;
    private static final int MARKER = 7;

    /** The group state, the term starts and the marker's own section. */
    private static final Set<Integer> ALLOWED = Set.of(3, 6, MARKER);

    /** What a snapshot holds. */
    enum Content {
        STATE,
        MARKER,
        /** The section of a marker, together with sessions, hashes or a state. */
        MIXED
    }

    private Markers() {}

    static Content contentOf(byte[] snapshot) {
        DataInputStream header = new DataInputStream(new ByteArrayInputStream(snapshot));
        try {
            if (header.readInt() != MAGIC) {
                return Content.STATE; // a file set
            }
            header.skipNBytes(1);
            try (InputStream body = header.readByte() == 0 ? header : new InflaterInputStream(header)) {
                return contentOf(new DataInputStream(body));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Content contentOf(DataInputStream body) throws IOException {
        Set<Integer> sections = new TreeSet<>();
        for (int id = body.readShort(); id != 0; id = body.readShort()) {
            sections.add(id);
            body.skipNBytes(body.readInt());
        }
        if (!sections.contains(MARKER)) {
            return Content.STATE;
        }
        return ALLOWED.containsAll(sections) && body.read() < 0 ? Content.MARKER : Content.MIXED;
    }
}
