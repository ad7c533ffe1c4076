package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;

/**
 * The usable part of a corrupt log.
 *
 * @param intact the log up to the corruption; it has no segments if the first header is lost
 * @param endsWithContinued whether that part ends with a CONTINUED record, so that the next segment is corrupt or
 *     missing
 * @param laterSegments the segment files beyond the corruption, in offset order
 * @param last the log's last entry before it was corrupted; empty if unknown
 */
record LogRemains(
        RecoveredLog intact, boolean endsWithContinued, List<String> laterSegments, Optional<LogPosition> last) {

    boolean isEmpty() {
        return intact.segments().isEmpty();
    }
}
