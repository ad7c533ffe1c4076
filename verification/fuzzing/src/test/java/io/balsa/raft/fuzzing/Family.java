package io.balsa.raft.fuzzing;

import java.util.List;

/** The parsers that one search covers. */
enum Family {
    PEER,
    CLIENT,
    LOG,
    SNAPSHOT,
    TEXT;

    List<Target<?>> targets() {
        return switch (this) {
            case PEER -> PeerTargets.all();
            case CLIENT -> ClientTargets.all();
            case LOG -> LogTargets.all();
            case SNAPSHOT -> SnapshotTargets.all();
            case TEXT -> TextTargets.all();
        };
    }
}
