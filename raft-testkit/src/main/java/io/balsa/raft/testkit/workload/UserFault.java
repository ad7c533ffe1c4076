package io.balsa.raft.testkit.workload;

import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A violation caused by a bug in the user's application, not in the library. */
public final class UserFault extends Violation {

    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final long index; // 0 if no command is involved
    private final String command;

    private UserFault(Kind kind, long index, String command, String detail) {
        super(invariantOf(kind), detail);
        this.kind = kind;
        this.index = index;
        this.command = command;
    }

    private static String invariantOf(Kind kind) {
        return switch (kind) {
            case DIVERGENCE, STATE, SNAPSHOT -> "S5";
            case READ -> "R5";
            default -> "A1";
        };
    }

    /** A fault that involves no command. */
    static UserFault of(Kind kind, String detail) {
        return new UserFault(kind, 0, "", detail);
    }

    /** A fault that first shows at this command. */
    static UserFault at(Kind kind, long index, String command, String detail) {
        return new UserFault(kind, index, command, detail);
    }

    /** A fault that the user's own clients found or caused. */
    public static UserFault ofClient(String detail, @Nullable Throwable cause) {
        return of(Kind.CLIENT, detail).withCause(cause);
    }

    /** Returns this fault with an exception as its cause. */
    UserFault withCause(@Nullable Throwable cause) {
        if (cause != null) {
            initCause(cause);
        }
        return this;
    }

    public Kind kind() {
        return kind;
    }

    /** Index of the command, if there is one. */
    public OptionalLong index() {
        return index == 0 ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /** A description of the command, if there is one. */
    public Optional<String> command() {
        return index == 0 ? Optional.empty() : Optional.of(command);
    }
}
