package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** A read-only buffer that shows the payloads of a run in turn, which avoids an allocation per entry. Not thread-safe. */
final class PayloadView {

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final ByteOrder order;
    private @Nullable EntryRun shown;
    private ByteBuffer view = NONE;

    PayloadView(ByteOrder order) {
        this.order = order;
    }

    /** The payload from position to limit, until the next call. */
    @SuppressWarnings("ReferenceEquality") // consecutive entries nearly always come from the same run object
    ByteBuffer at(EntryRun run, long index) {
        if (run.count() == 1) {
            return run.showPayload(index, run.encoded().order(order));
        }
        if (run != shown) {
            shown = run;
            view = run.encoded().order(order);
        }
        return run.showPayload(index, view);
    }

    /** Releases a run after its last entry, so that an idle node does not keep it in memory. */
    void onApplied(EntryRun run, long index) {
        if (shown != null && index == run.lastIndex()) {
            shown = null;
            view = NONE;
        }
    }
}
