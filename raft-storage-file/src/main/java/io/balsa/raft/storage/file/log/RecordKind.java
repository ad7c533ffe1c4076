package io.balsa.raft.storage.file.log;

import java.util.Optional;

/** The type of a log record. The codes are part of the storage format and never change. */
enum RecordKind {
    /** Entries: the body is an encoded run. */
    RUN(1),
    /** The log continues in the next segment, which is already durable. Has no body. */
    CONTINUED(2),
    /** Marks a clean shutdown. Has no body; after a restart, records follow it. */
    CLOSED(3);

    private static final RecordKind[] ALL = values();

    private final int code;

    RecordKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    /** The kind with this code, if there is one. */
    static Optional<RecordKind> ofCode(int code) {
        for (RecordKind kind : ALL) {
            if (kind.code == code) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }
}
