package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.LogPosition;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The cluster, as an archive sees it. A failure that may pass is an {@code HttpCallException}. */
interface Source {

    /**
     * Reads a page, which is {@code GONE} only if no server that replies has the position.
     *
     * @param checksum that of the entry at the position; a server whose entry differs replies {@code CONFLICT}
     * @throws CommandFailure if these servers can never be archived
     */
    LogPage after(LogPosition position, OptionalInt checksum) throws CommandFailure;

    /** The checksum of this entry; empty if it is compacted, or if it begins its term and so holds no command. */
    default OptionalInt checksumOf(LogPosition entry) throws CommandFailure {
        if (entry.index() <= 1) {
            return OptionalInt.empty();
        }
        return after(new LogPosition(entry.index() - 1, entry.term()), OptionalInt.empty()).runs().stream()
                .mapToInt(run -> run.slice(entry.index(), entry.index()).checksum())
                .findFirst();
    }

    /** Makes the next read begin with another server. */
    void preferAnother();

    /** Starts to write a verified and synced backup with every acknowledged write into the draft. */
    CompletableFuture<?> download(Generation draft);
}
