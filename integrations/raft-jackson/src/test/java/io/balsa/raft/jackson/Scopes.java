package io.balsa.raft.jackson;

import io.balsa.raft.Levels;
import io.balsa.raft.runtime.state.ApplyScope;
import io.balsa.raft.runtime.state.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.util.List;
import java.util.function.Supplier;

/** Calls codecs as a node does. */
final class Scopes {

    static final List<ValueFormat> FORMATS = List.of(ValueFormat.ORIGINAL, ValueFormat.STABLE);

    private Scopes() {}

    static <T> T within(int level, ValueFormat format, Supplier<T> call) {
        ApplyScope.enter(level, format);
        try {
            return call.get();
        } finally {
            ApplyScope.leave();
        }
    }

    /** Runs the check on a plain thread, and with each format in a snapshot, its writer, a query and a command of each level. */
    static void everywhere(Runnable check) {
        check.run();
        for (ValueFormat format : FORMATS) {
            for (int level = ApplyScope.SNAPSHOT_WRITER; level <= Levels.LATEST_LIBRARY; level++) {
                within(level, format, () -> {
                    check.run();
                    return true;
                });
            }
        }
    }

    static <T> byte[] snapshot(Codec<T> codec, T state) {
        return within(ApplyScope.SNAPSHOT, ValueFormat.STABLE, () -> codec.encode(state));
    }
}
