package io.balsa.raft.testkit.workload;

import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A fault in the user's application, not in the library. */
public final class UserFault extends Violation {

    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String what;
    private final long index; // 0 if no command is involved
    private final String command;

    private UserFault(Kind kind, long index, String command, String what) {
        super(invariantOf(kind), what);
        this.kind = kind;
        this.what = what;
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
    static UserFault of(Kind kind, String what) {
        return new UserFault(kind, 0, "", what);
    }

    /** A fault that first shows at this command. */
    static UserFault at(Kind kind, long index, String command, String what) {
        return new UserFault(kind, index, command, what);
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

    /** A description of the fault. */
    public String what() {
        return what;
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
