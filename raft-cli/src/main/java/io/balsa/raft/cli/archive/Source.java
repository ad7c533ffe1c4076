package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.LogPosition;
import java.util.concurrent.CompletableFuture;

/** The cluster, as an archive sees it. A failure that may pass is an {@link HttpCallException}. */
interface Source {

    /**
     * Reads a page, which is {@code GONE} only if no server that replies has the position.
     *
     * @throws CommandFailure if these servers can never be archived
     */
    LogPage after(LogPosition position) throws CommandFailure;

    /** Makes the next read begin with another server. */
    void preferAnother();

    /** Starts to write a verified and synced backup with every acknowledged write into the draft. */
    CompletableFuture<?> download(Generation draft);
}
