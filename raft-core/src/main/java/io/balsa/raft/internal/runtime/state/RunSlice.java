package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.storage.EntryRun;

/** The entries of a run from index {@code first} to index {@code last}, inclusive. */
public record RunSlice(EntryRun run, long first, long last) {
    public int count() {
        return (int) (last - first + 1);
    }
}
