package io.balsa.raft.internal.shared.call;

import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Says whether one run of a query must stop, because its result will be discarded (ADR 246). The stores ask before they read a row. A scan
 * keeps the cancellation under which it began, so any thread may ask.
 */
public final class Cancellation {

    /** That of every call but a caller's query. */
    public static final Cancellation NEVER = new Cancellation(null);

    private final @Nullable BooleanSupplier isAbandoned;
    private boolean hasReturned; // the completion of the query's future publishes it

    /** @param isAbandoned must be cheap and thread-safe, and stay true once it is */
    public Cancellation(@Nullable BooleanSupplier isAbandoned) {
        this.isAbandoned = isAbandoned;
    }

    public boolean isRequested() {
        return isAbandoned != null && isAbandoned.getAsBoolean() && !hasReturned;
    }

    /** Throws a {@link CancellationException} if the query must stop. */
    public void check() {
        if (isRequested()) {
            throw new CancellationException("the node has stopped this run of the query, and discards its result");
        }
    }

    /** The query has returned or thrown. The scans that it has begun stay readable. */
    public void onReturned() {
        hasReturned = true;
    }
}
