package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.internal.shared.call.Call;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A database adapter's offer to undo and fail the command at which it has just thrown. The node accepts only if the exception reaches it,
 * because earlier releases keep the command's partial writes if a wrapper catches the exception (ADR 126). The offer belongs to the
 * thread, so it passes through wrappers that know nothing of it.
 *
 * @param undo undoes the command, and returns its failure
 */
public record UndoOffer(long index, RuntimeException thrown, Supplier<CommandFailedException> undo) {

    private static final int MAX_CAUSES = 32; // causes can form a cycle

    /** Replaces this thread's offer. {@link #withdraw} must follow before the transaction ends. */
    public void make() {
        var _ = Call.swapUndoOffer(this);
    }

    /** Whether the exception is the offered one, or wraps it. */
    public boolean isCauseOf(Throwable reached) {
        return Stream.iterate(reached, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(thrown::equals);
    }

    public static void withdraw() {
        var _ = Call.swapUndoOffer(null);
    }

    /** Removes this thread's offer, and returns it if it is for the command at this index. */
    public static Optional<UndoOffer> take(long index) {
        return Optional.ofNullable((UndoOffer) Call.swapUndoOffer(null)).filter(open -> open.index == index);
    }
}
