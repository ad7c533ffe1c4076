package io.balsa.raft.testkit.disk;

import io.balsa.raft.testkit.draws.Draws;
import java.util.List;
import java.util.Map;

/** Decides which unsynced changes survive a machine crash. */
final class CrashedWrites {

    private static final int SECTOR_BYTES = 512;

    private final Map<String, SimulatedFile> durableNames;
    private final List<SimulatedFile> stale;
    private final SimulatedDisk.Crash mode;
    private final Draws draws;

    /**
     * Prepares one crash.
     *
     * @param durableNames receives the directory changes that survive
     * @param stale the files whose old data may reappear in newly allocated blocks
     */
    CrashedWrites(
            Map<String, SimulatedFile> durableNames, List<SimulatedFile> stale, SimulatedDisk.Crash mode, Draws draws) {
        this.durableNames = durableNames;
        this.stale = stale;
        this.mode = mode;
        this.draws = draws;
    }

    void persistSurvivors(List<DiskChange> changes) {
        int completeChanges = switch (mode) {
            case KEEP_ALL -> changes.size();
            case KEEP_PREFIX, TEAR_SECTORS, TEAR_BYTES -> draws.nextInt(changes.size() + 1);
            default -> 0;
        };
        for (int i = 0; i < changes.size(); i++) {
            DiskChange change = changes.get(i);
            if (i < completeChanges) {
                keep(change, change.length());
            } else if (keepsArbitrarySectors() || (i == completeChanges && mode == SimulatedDisk.Crash.TEAR_SECTORS)) {
                keepRandomSectors(change);
            } else if (i == completeChanges && mode == SimulatedDisk.Crash.TEAR_BYTES && !change.isAtomic()) {
                keep(change, draws.nextInt(change.length() + 1));
            }
        }
    }

    private boolean keepsArbitrarySectors() {
        return mode == SimulatedDisk.Crash.KEEP_RANDOM
                || mode == SimulatedDisk.Crash.GARBAGE
                || mode == SimulatedDisk.Crash.STALE;
    }

    private void keep(DiskChange change, int length) {
        if (change.isDirectoryChange()) {
            change.applyToDirectory(durableNames);
        } else {
            change.file().persist(change, 0, length);
        }
    }

    private void keepRandomSectors(DiskChange change) {
        if (change.isAtomic()) {
            if (draws.nextBoolean()) {
                keep(change, change.length());
            }
            return;
        }
        for (int from = 0; from < change.length(); ) {
            int position = change.position() + from;
            int to = Math.min(change.length(), from + SECTOR_BYTES - position % SECTOR_BYTES);
            if (draws.nextBoolean()) {
                change.file().persist(change, from, to);
            } else if (position >= change.sizeBefore()) {
                fillNewBlock(change.file().durable(), position, to - from);
            }
            from = to;
        }
    }

    /** The new size reached the disk but the data did not, so the file shows the block's previous contents. */
    private void fillNewBlock(Contents contents, int position, int length) {
        byte[] oldBytes = new byte[length];
        if (mode == SimulatedDisk.Crash.GARBAGE) {
            draws.nextBytes(oldBytes);
        } else if (mode != SimulatedDisk.Crash.STALE) {
            return;
        } else if (!stale.isEmpty()) {
            Contents old = stale.get(draws.nextInt(stale.size())).durable();
            int sectors = old.size() / SECTOR_BYTES + 1;
            int at = draws.nextBoolean() ? position : draws.nextInt(sectors) * SECTOR_BYTES + position % SECTOR_BYTES;
            old.copyTo(oldBytes, at);
        }
        contents.put(oldBytes, 0, length, position);
    }
}
