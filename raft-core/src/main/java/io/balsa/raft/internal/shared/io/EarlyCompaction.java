package io.balsa.raft.internal.shared.io;

import io.balsa.raft.storage.Storage;
import java.util.function.BooleanSupplier;

/** A group's {@link Storage} that may ask for a compaction to save work rather than space. Only the library's own storage implements it. */
public interface EarlyCompaction {

    /**
     * Allows such a compaction whenever the test passes. Until this call, none is allowed.
     *
     * @param harmless whether no member seems to need the group's entries; called by any thread
     */
    void compactEarlyIf(BooleanSupplier harmless);
}
