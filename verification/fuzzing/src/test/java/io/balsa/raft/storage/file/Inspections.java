package io.balsa.raft.storage.file;

import io.balsa.raft.cli.store.LogFormats;
import io.balsa.raft.fuzzing.Target;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSource;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;

/** Reads all that a {@link StoreInspection} offers. Unlike recovery, it continues past corruption. */
public final class Inspections {

    private static final int READ_BYTES = 5000;

    private static final StoreInspection.Progress PROGRESS =
            (bytes, total) -> Target.require(0 <= bytes && bytes <= total, "the progress is out of range");

    private Inspections() {}

    public static StoreReport ofStore(Disk disk) {
        return inspect(disk, OptionalInt.empty());
    }

    public static List<StoreReport> ofGroups(Disk disk) {
        return StoreInspection.groupsOn(disk).stream()
                .map(group -> inspect(disk, OptionalInt.of(group)))
                .toList();
    }

    private static StoreReport inspect(Disk disk, OptionalInt group) {
        try (StoreInspection inspection = StoreInspection.on(disk, group)) {
            StoreReport.Log log = inspection.overview(PROGRESS).log();
            readEntries(inspection, log);
            StoreReport report = inspection.verify(PROGRESS);
            LogFormats.format(report, inspection.commitRecord());
            inspection.snapshots().forEach(last -> readSnapshot(inspection, last));
            return report;
        }
    }

    private static void readEntries(StoreInspection inspection, StoreReport.Log log) {
        AtomicLong last = new AtomicLong(log.base().index());
        inspection.entries(1, Long.MAX_VALUE, entry -> {
            LogFormats.format(entry);
            if (entry.index() > log.base().index()) {
                Target.require(entry.index() == last.incrementAndGet(), "the log has a gap");
            }
        });
        Target.require(last.get() == log.last().index(), "the log does not end where the report says");
    }

    private static void readSnapshot(StoreInspection inspection, LogPosition last) {
        try (SnapshotSource source = inspection.openSnapshot(last)) {
            ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
            for (long at = 0; at < source.info().sizeBytes(); at += buffer.position()) {
                Target.require(source.read(at, buffer.clear()) > 0, "the snapshot is shorter than announced");
            }
        }
    }
}
