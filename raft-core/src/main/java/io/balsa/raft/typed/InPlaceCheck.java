package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.adapter.TableProbe;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fails a test whose failed command has changed the object in a declared state, which no undo reaches (ADR 232). It encodes the state
 * before each command that uses it. Used by the runner of the change.
 */
final class InPlaceCheck<S> {

    // A long test of a large state would take quadratic time, so the encoded bytes have a budget.
    private static final long FIRST_BUDGET_BYTES = 64 << 20;
    private static final long BUDGET_BYTES_PER_COMMAND = 1 << 10;

    private final Class<?> machine;
    private final Codec<S> codec;
    private final TableProbe.@Nullable Listener testkit;
    private long budgetBytes = FIRST_BUDGET_BYTES;

    // The command that last used the state.
    private @Nullable ChangeScope lastScope;
    private long lastChange;

    InPlaceCheck(Class<?> machine, Codec<S> codec, TableProbe.@Nullable Listener testkit) {
        this.machine = machine;
        this.codec = codec;
        this.testkit = testkit;
    }

    /** The running command is about to get or replace this value. Only its first call counts. */
    void beforeUse(ChangeScope scope, S value) {
        if (scope.equals(lastScope) && lastChange == scope.threads().change()) {
            return;
        }
        lastScope = scope;
        lastChange = scope.threads().change();
        budgetBytes += BUDGET_BYTES_PER_COMMAND;
        if (budgetBytes <= 0) {
            return;
        }
        byte[] before;
        try {
            before = codec.encode(value).clone(); // a codec may return the state's own array
        } catch (RuntimeException _) {
            return;
        }
        budgetBytes -= before.length;
        scope.onUndo(() -> {
            if (!isUnchanged(before, value)) {
                report();
            }
        });
    }

    private void report() {
        var error = new AssertionError("a failed command has changed the object in the state of " + machine.getName()
                + ". A node undoes only State.set and the writes to tables, so that change would stay although the"
                + " caller is told that the command failed. Throw before the change, set a changed copy, or keep the"
                + " data in a table (docs/guides/tables.md#commands-that-fail)");
        if (testkit == null) {
            throw error;
        }
        testkit.changedInPlace(error);
    }

    /** A command that takes its own change back may leave a hash map in another order. */
    private boolean isUnchanged(byte[] before, S value) {
        try {
            if (Arrays.equals(before, codec.encode(value))) {
                return true;
            }
            Optional<byte[]> form = codec.canonicalForm(value);
            return form.isPresent()
                    && Arrays.equals(
                            form.get(),
                            codec.canonicalForm(codec.decode(before)).orElse(null));
        } catch (RuntimeException _) {
            return false;
        }
    }
}
