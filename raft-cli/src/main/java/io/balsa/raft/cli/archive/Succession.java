package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Turns a downloaded backup into the newest generation, if it continues the archive. */
record Succession(Archive archive, int segmentBytes) {

    /**
     * Publishes the draft, with the entries that the previous log has received since the backup.
     *
     * @param previous the newest generation's log; null if there is none, or it is corrupt
     */
    void publish(Generation draft, @Nullable GenerationLog previous) throws IOException, CommandFailure {
        Backup.Head base = draft.backup().head();
        long index = base.info().index();
        long intactIndex =
                previous == null ? checkAgainstAll(base) : checkAgainst(previous, base, draft.lastChecksum());
        if (intactIndex < index) {
            draft.recordGap(intactIndex + 1, index);
        }
        try (GenerationLog log = new GenerationLog(draft, base, segmentBytes)) {
            log.seed();
            if (previous != null) {
                log.copyFrom(previous);
            }
            log.sync();
        }
        draft.publish();
        if (previous != null) {
            previous.generation.recordSuccessor();
        }
    }

    /** Returns the index up to which the archive has every entry. */
    private long checkAgainst(GenerationLog previous, Backup.Head base, OptionalInt checksum) throws CommandFailure {
        requireHistory(previous.base.historyId(), base.historyId());
        long end = previous.last().index();
        if (base.info().index() <= end && !previous.has(base.info().last(), checksum)) {
            throw archive.refuseRollback(end);
        }
        return end;
    }

    /** Without a usable log, only the backups and the marks say what the archive holds. */
    private long checkAgainstAll(Backup.Head base) throws IOException, CommandFailure {
        List<Generation> generations = archive.generations();
        long backedUp = generations.isEmpty() ? base.info().index() : 0;
        long marked = 0;
        for (Generation generation : generations) {
            marked = generation.marks().last().map(Marks.Mark::index).orElse(marked);
            Backup.Head head;
            try {
                head = generation.backup().verified();
            } catch (IOException _) {
                continue;
            }
            requireHistory(head.historyId(), base.historyId());
            backedUp = head.info().index();
        }
        if (base.info().index() < Math.max(marked, backedUp)) {
            throw archive.refuseRollback(Math.max(marked, backedUp));
        }
        return backedUp;
    }

    static void requireHistory(String archived, String served) throws CommandFailure {
        if (!archived.equals(served)) {
            throw new CommandFailure("the cluster has the history " + served + ", and the archive " + archived
                    + "; check --cluster. After a restore or a forced membership, keep this archive and begin another");
        }
    }
}
