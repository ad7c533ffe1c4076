package io.balsa.raft.jackson;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.util.List;
import java.util.function.Supplier;

/** Calls codecs as a node does. */
final class Scopes {

    // These stand in place of the library level of a command.
    static final int OUTSIDE = 0;
    static final int SNAPSHOT = -1;
    static final int SNAPSHOT_WRITER = -2;

    static final List<ValueFormat> FORMATS = List.of(ValueFormat.ORIGINAL, ValueFormat.STABLE);

    private Scopes() {}

    static <T> T within(int level, ValueFormat format, Supplier<T> call) {
        Call context = switch (level) {
            case OUTSIDE -> Call.of(Call.Kind.QUERY, format, Call.NO_LEVEL);
            case SNAPSHOT -> Call.of(Call.Kind.CAPTURE, format, Call.NO_LEVEL);
            case SNAPSHOT_WRITER -> Call.of(Call.Kind.WRITE, format, Call.NO_LEVEL);
            default -> Call.of(Call.Kind.COMMAND, format.withLevel(level), Call.NO_LEVEL);
        };
        return context.run(call);
    }

    /** Runs the check on a plain thread, and with each format in a snapshot, its writer, a query and a command of each level. */
    static void everywhere(Runnable check) {
        check.run();
        for (ValueFormat format : FORMATS) {
            for (int level = SNAPSHOT_WRITER; level <= Levels.LATEST_LIBRARY; level++) {
                within(level, format, () -> {
                    check.run();
                    return true;
                });
            }
        }
    }

    static <T> byte[] snapshot(Codec<T> codec, T state) {
        return within(SNAPSHOT, ValueFormat.STABLE, () -> codec.encode(state));
    }
}
