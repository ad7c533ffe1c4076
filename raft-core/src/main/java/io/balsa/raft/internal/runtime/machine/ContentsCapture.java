package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.StateContents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * One request for the state machine's contents at an index. If the caller stops waiting, this object closes the
 * captured contents.
 */
public final class ContentsCapture {

    private final Application application;
    private final long index;
    private final CompletableFuture<StateContents> captured = new CompletableFuture<>();

    public ContentsCapture(Application application, long index) {
        this.application = application;
        this.index = index;
    }

    /** Captures the contents. Runs on the apply thread, as the query of a read. */
    public StateContents capture(long appliedIndex) {
        if (appliedIndex != index) {
            throw new IllegalStateException("this node has applied index " + appliedIndex + ", which is past " + index);
        }
        StateContents contents;
        try {
            contents = application.captureContents().orElse(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            // Wrapped, so that the caller cannot mistake the state machine's exception for one of this method's
            // refusals.
            throw new UncheckedIOException(e.toString(), new IOException(e));
        }
        if (contents == null) {
            throw new UnsupportedOperationException("the state machine does not implement captureContents");
        }
        captured.complete(contents);
        return contents;
    }

    /**
     * Closes the captured contents if the read fails or is cancelled. A cancellation can arrive while the query runs,
     * or before the query's result is delivered.
     */
    public void closeIfFailed(CompletableFuture<StateContents> read) {
        var _ = read.whenComplete((_, failure) -> {
            if (failure != null) {
                var unusedClosing = captured.thenAccept(StateContents::close);
            }
        });
    }
}
