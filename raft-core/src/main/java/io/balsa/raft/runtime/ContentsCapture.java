package io.balsa.raft.runtime;

import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** One request for the state machine's contents at an index. It closes a view that its caller has stopped waiting for. */
final class ContentsCapture {

    private final StateMachine machine;
    private final long index;
    private final CompletableFuture<StateContents> captured = new CompletableFuture<>();

    ContentsCapture(StateMachine machine, long index) {
        this.machine = machine;
        this.index = index;
    }

    /** The query of the read. Apply thread. */
    StateContents capture(long appliedIndex) {
        if (appliedIndex != index) {
            throw new IllegalStateException("this node has applied index " + appliedIndex + ", which is past " + index);
        }
        StateContents contents;
        try {
            contents = machine.captureContents().orElse(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) { // its type must not be taken for one of this request's refusals
            throw new UncheckedIOException(e.toString(), new IOException(e));
        }
        if (contents == null) {
            throw new UnsupportedOperationException("the state machine does not implement captureContents");
        }
        captured.complete(contents);
        return contents;
    }

    /** A cancellation can arrive while the query runs, or before its result is delivered. */
    void closeIfFailed(CompletableFuture<StateContents> read) {
        var unused = read.whenComplete((contents, failure) -> {
            if (failure != null) {
                var unusedClosing = captured.thenAccept(StateContents::close);
            }
        });
    }
}
