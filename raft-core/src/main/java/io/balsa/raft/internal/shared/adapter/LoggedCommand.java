package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.support.ThreadScoped;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run of a typed command. From library level 8, a codec can tell that it decodes such a command and no stored value, also if the
 * application has wrapped that codec (ADR 298).
 */
public final class LoggedCommand {

    /** The application's handler of decoded commands. */
    @FunctionalInterface
    public interface Handler<C, R, E extends Exception> {
        R execute(C command) throws E;
    }

    private static final ThreadScoped<LoggedCommand> DECODING = new ThreadScoped<>();

    private volatile boolean hasEnded;

    private LoggedCommand() {}

    /** Decodes and executes the command, and encodes its result. */
    public static <C, R, E extends Exception> byte[] apply(
            Command command, Function<byte[], C> decoder, Handler<C, R, E> handler, Function<R, byte[]> encoder)
            throws E {
        byte[] bytes = command.data();
        if (!LibraryFeature.FAITHFUL_JSON.isActiveAt(ChangeScope.levelWithoutNode())) {
            return LossyResults.encode(encoder, handler.execute(decoder.apply(bytes)));
        }
        LoggedCommand run = new LoggedCommand();
        try {
            C decoded = DECODING.call(run, () -> decoder.apply(bytes));
            return LossyResults.encode(encoder, handler.execute(decoded));
        } finally {
            run.hasEnded = true;
        }
    }

    /** The command that this thread decodes; null if there is none. */
    public static @Nullable LoggedCommand decoding() {
        return DECODING.get();
    }

    public boolean hasEnded() {
        return hasEnded;
    }
}
