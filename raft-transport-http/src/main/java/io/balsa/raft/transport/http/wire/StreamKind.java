package io.balsa.raft.transport.http.wire;

import io.balsa.raft.transport.Lane;
import java.util.Locale;
import java.util.Optional;

/** The two streams from one node to another. Each has its own connection, session and queue. */
public enum StreamKind {
    /** Votes, heartbeats, entries and their acknowledgements: always open. */
    MAIN,
    /** Snapshots: opened by the first frame. */
    BULK;

    public static StreamKind of(Lane lane) {
        return lane == Lane.BULK ? BULK : MAIN;
    }

    /** The value of the {@code raft-stream} header. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<StreamKind> labelled(String label) {
        for (StreamKind kind : values()) {
            if (kind.label().equals(label)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }
}
