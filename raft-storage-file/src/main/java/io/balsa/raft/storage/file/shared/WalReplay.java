package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One pass over the shared log, which finds each group's runs and the log's end. Writes nothing.
 *
 * <p>An invalid record is a torn write and ends the log, unless the catalog or a later header shows that the record was
 * synced. In that case the record is corrupt. It is replayed without a body, using the label from its header or from a
 * summary. If both labels are lost, a gap in the sequence numbers shows that a run is missing, but not from which
 * group.
 */
final class WalReplay {

    private record PendingRun(WalLabel label, long offset, int length) {}

    private final Disk disk;
    private final CatalogImage catalog;
    private final WalScan scan;
    private final Map<Integer, NavigableMap<Long, WalRun>> runs = new HashMap<>();
    private final NavigableMap<Integer, PendingRun> pendingRuns =
            new TreeMap<>(); // keyed by sequence number minus appliedSequence
    private final List<WalSegments.Sealed> sealed = new ArrayList<>();
    private final List<Long> tornHeaders = new ArrayList<>();
    private final SortedMap<Integer, CorruptionException> corruption = new TreeMap<>(); // the first in each segment
    private List<WalLabel> unsummarized = List.of();
    private Optional<CorruptionException> unattributedCorruption = Optional.empty();
    private WalMark end;
    private int appliedSequence;
    private long lastGapOffset;
    private long syncedOffset;
    private long catalogVersion;

    private WalReplay(Disk disk, CatalogImage catalog, WalScan scan) {
        this.disk = disk;
        this.catalog = catalog;
        this.scan = scan;
        end = catalog.start();
        appliedSequence = end.sequence();
        syncedOffset = catalog.synced().offset();
    }

    static WalReplay of(Disk disk, long storeId, CatalogImage catalog, List<String> files) throws IOException {
        try (WalScan scan = new WalScan(disk, storeId, SharedNames.segments(files))) {
            WalReplay replay = new WalReplay(disk, catalog, scan);
            replay.replay();
            return replay;
        }
    }

    private void replay() throws IOException {
        while (true) {
            Optional<WalScan.IntactHeader> found =
                    scan.at(end.offset()).filter(next -> next.header().at().chain() == end.chain());
            Optional<ByteBuffer> body =
                    found.isPresent() ? scan.body(found.get().header()) : Optional.empty();
            if (body.isEmpty()) {
                if (!isCorrupt(found)) {
                    break;
                }
                corruption.computeIfAbsent(end.segment(), _ -> corruptionAt(end.offset(), "the log record is corrupt"));
            }
            if (found.isPresent()) {
                replayRecord(found.get().header(), body);
                advance(found.get().next());
            } else {
                skipGap();
            }
        }
        unsummarized = pendingRuns.values().stream().map(PendingRun::label).toList();
        applyPending();
        if (scan.sizeOf(end.segment()) < Math.max(1, end.position())) {
            unattributedCorruption = Optional.of(corruptionAt(end.offset(), "the segment is missing or truncated"));
        }
    }

    /**
     * Whether the invalid record at the current end of the replay is corrupt. An unreadable record may have been
     * acknowledged, so it is never a torn write.
     */
    private boolean isCorrupt(Optional<WalScan.IntactHeader> found) throws IOException {
        long length = (long) WalHeader.BYTES
                + found.map(record -> record.header().length()).orElse(0);
        boolean unreadable = scan.isUnreadable(end.offset(), length);
        if ((unreadable && found.isPresent()) || wasSynced()) {
            return true;
        }
        if (unreadable && unattributedCorruption.isEmpty()) {
            unattributedCorruption = Optional.of(corruptionAt(end.offset(), "the end of the log is unreadable"));
        }
        return false;
    }

    private boolean wasSynced() throws IOException {
        long from = end.offset();
        while (syncedOffset <= end.offset()) {
            Optional<WalScan.IntactHeader> later = scan.search(from);
            if (later.isEmpty()) {
                return false;
            }
            WalHeader header = later.get().header();
            trackDurability(header);
            tornHeaders.add(header.at().offset());
            from = header.at().offset() + WalHeader.ALIGNMENT;
        }
        tornHeaders.clear();
        return true;
    }

    private void trackDurability(WalHeader header) {
        syncedOffset = Math.max(syncedOffset, header.synced());
        catalogVersion = Math.max(catalogVersion, header.catalogVersion());
    }

    private void replayRecord(WalHeader header, Optional<ByteBuffer> body) {
        trackDurability(header);
        int runsSinceApplied = end.sequence() - appliedSequence;
        if (header.label().hasEntries()) {
            pendingRuns.put(
                    runsSinceApplied,
                    new PendingRun(header.label(), end.offset(), body.isPresent() ? header.length() : 0));
            return;
        }
        if (body.isPresent() && pendingRuns.size() < runsSinceApplied) {
            // Some runs lost their headers. This summary repeats the labels of the latest runs, so use those.
            for (int i = runsSinceApplied - header.length() / WalLabel.BYTES; i < runsSinceApplied; i++) {
                pendingRuns.putIfAbsent(i, new PendingRun(WalLabel.decode(body.get()), lastGapOffset, 0));
            }
            pendingRuns.headMap(0).clear();
        }
        applyPending();
    }

    private void skipGap() throws IOException {
        lastGapOffset = end.offset();
        Optional<WalMark> next = scan.search(lastGapOffset + WalHeader.ALIGNMENT)
                .map(found -> found.header().at());
        advance(Stream.concat(next.stream(), Stream.of(catalog.synced()))
                .filter(mark -> mark.offset() > lastGapOffset)
                .min(Comparator.comparingLong(WalMark::offset))
                .orElseThrow(() -> corruptionAt(lastGapOffset, "the log changed while it was read")));
    }

    private void advance(WalMark next) throws IOException {
        if (next.segment() != end.segment() && scan.sizeOf(end.segment()) > 0) {
            long unusedBytes = Math.max(0, scan.sizeOf(end.segment()) - end.position());
            sealed.add(new WalSegments.Sealed(end.segment(), end.position(), unusedBytes, next));
        }
        end = next;
    }

    private void applyPending() {
        if (pendingRuns.size() != end.sequence() - appliedSequence && unattributedCorruption.isEmpty()) {
            unattributedCorruption =
                    Optional.of(corruptionAt(lastGapOffset, "log records of unknown groups are corrupt or missing"));
        }
        pendingRuns.values().forEach(this::apply);
        pendingRuns.clear();
        appliedSequence = end.sequence();
    }

    private void apply(PendingRun record) {
        WalLabel label = record.label;
        CatalogEntry group = catalog.entries().get(label.group());
        if (group == null || group.epoch() != label.epoch()) {
            return;
        }
        if (!label.isValidRun()) {
            throw corruptionAt(record.offset, "the log record has an invalid index or term");
        }
        NavigableMap<Long, WalRun> log = runs.computeIfAbsent(label.group(), _ -> new TreeMap<>());
        if (label.kind() == WalLabel.RUN) {
            truncate(log, label.first());
        }
        WalRun run = WalRun.of(label, record.offset, record.length);
        if (run.last() > group.base().index()) {
            log.put(run.first(), run);
        }
    }

    private static void truncate(NavigableMap<Long, WalRun> log, long index) {
        Map.Entry<Long, WalRun> last = log.lastEntry();
        if (last == null || last.getValue().last() < index) {
            return; // nearly every run only appends
        }
        while (!log.isEmpty() && log.lastKey() >= index) {
            log.pollLastEntry();
        }
        if (!log.isEmpty()) {
            log.put(log.lastKey(), log.lastEntry().getValue().before(index));
        }
    }

    private CorruptionException corruptionAt(long offset, String problem) {
        return Corruption.of(
                disk, SharedNames.segment(WalMark.segmentOf(offset)), WalMark.positionOf(offset), 0, problem);
    }

    /** A group's replayed log, possibly with gaps and corrupt runs. */
    ReplayedLog logOf(CatalogEntry group) {
        return new ReplayedLog(
                        group.base(),
                        List.copyOf(runs.getOrDefault(group.id(), Collections.emptyNavigableMap())
                                .values()))
                .after(group.base());
    }

    /**
     * The corruption to report if a group has lost a committed entry, so that what looks like a torn write is a corrupt one (ADR 238).
     *
     * @param last the last entry of the group's replayed log
     * @param committed the position in the group's commit record, which was durable before it was recorded
     * @param snapshot the group's newest intact snapshot
     */
    Optional<CorruptionException> lostCommit(
            CatalogEntry group, LogPosition last, LogPosition committed, Optional<SnapshotInfo> snapshot) {
        LogPosition covered = snapshot.map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (Stream.of(last, covered, group.promised()).anyMatch(known -> known.isAtLeastAsUpToDateAs(committed))) {
            return Optional.empty();
        }
        String file = SharedNames.segment(end.segment());
        return Optional.of(
                Corruption.ofLostCommit(disk, file, end.position(), "the log of group " + group.id(), last, committed));
    }

    /** Corruption whose group is unknown, so that every group may have lost entries. */
    Optional<CorruptionException> unattributedCorruption() {
        return unattributedCorruption;
    }

    /** The first corruption in each segment, even if it affects only obsolete records. */
    SortedMap<Integer, CorruptionException> corruption() {
        return corruption;
    }

    /**
     * Whether a record was written under a later catalog version than the one recovered, so catalog changes were lost.
     */
    boolean needsNewerCatalog() {
        return catalogVersion > catalog.version();
    }

    WalMark end() {
        return end;
    }

    long synced() {
        return syncedOffset;
    }

    /** The offsets of intact headers beyond the end. */
    List<Long> tornHeaders() {
        return tornHeaders;
    }

    boolean hasBadBlockAfterEnd() {
        return scan.endOfUnreadable() > end.offset();
    }

    List<WalLabel> unsummarized() {
        return unsummarized;
    }

    List<WalSegments.Sealed> sealed() {
        return sealed;
    }
}
