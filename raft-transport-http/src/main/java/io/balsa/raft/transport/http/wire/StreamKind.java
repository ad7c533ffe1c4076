package io.balsa.raft.transport.http.wire;

import io.balsa.raft.transport.Lane;
import java.util.Locale;
import java.util.Optional;

/** The streams from one node to another. Each has its own connection, session and queue. */
public enum StreamKind {
    /** Entries and their acknowledgements: always open. In protocol version 1 it also carries the control stream's lanes. */
    MAIN,
    /** Heartbeats and votes, which must not wait behind a socket buffer full of entries (ADR 130). */
    CONTROL,
    /** Snapshots: opened by the first frame. */
    BULK;

    public static StreamKind of(Lane lane) {
        return switch (lane) {
            case HEARTBEAT, URGENT -> CONTROL;
            case ENTRIES -> MAIN;
            case BULK -> BULK;
        };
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
