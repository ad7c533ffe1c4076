package io.balsa.raft.testkit.workload;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The outcome of applying a command: a result or an exception. A failed command counts as a result, which holds its code. */
final class Reply {

    private final byte[] result;
    private final String failure; // empty if there is a result
    private final @Nullable Throwable cause;

    private Reply(byte[] result, String failure, @Nullable Throwable cause) {
        this.result = result;
        this.failure = failure;
        this.cause = cause;
    }

    /** Applies a command and captures its result or exception. */
    static Reply of(StateMachine machine, Command command) {
        try {
            Reply reply;
            try {
                reply = runCommand(() -> returning(machine.apply(command)));
            } catch (CommandFailedException e) {
                reply = failing(e);
            }
            Transactions.commit(machine);
            return reply;
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            return new Reply(new byte[0], "threw " + e, e);
        }
    }

    /** Advances the time of a {@link TimedStateMachine}, and captures any exception. */
    static Reply ofAdvance(StateMachine machine, long now) {
        return ofCall(machine, () -> {
            if (Deadlines.usesTime(machine)) { // only one build of an upgrade may be timed
                ((TimedStateMachine) machine).advance(now);
            }
        });
    }

    /** Reports a new application level, and captures any exception. */
    static Reply ofLevelChange(StateMachine machine, int from, int to) {
        return ofCall(machine, () -> machine.levelChanged(from, to));
    }

    private static Reply ofCall(StateMachine machine, Runnable call) {
        try {
            call.run();
            Transactions.commit(machine);
            return returning(new byte[0]);
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            return new Reply(new byte[0], "threw " + e, e);
        }
    }

    /** Applies a batch. If it fails, so does each of its commands. */
    static List<Reply> ofAll(BatchStateMachine machine, List<Command> commands) {
        Reply failure;
        try {
            Batch batch = new Batch(commands);
            List<byte[]> results = machine.applyAll(batch);
            Transactions.commit(machine);
            if (results != null && results.size() + batch.failed.size() == commands.size()) {
                List<Reply> replies =
                        new ArrayList<>(results.stream().map(Reply::returning).toList());
                batch.failed.forEach(replies::add);
                return replies;
            }
            failure = new Reply(new byte[0], "did not return one result per command from applyAll", null);
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            failure = new Reply(new byte[0], "threw " + e + " from applyAll", e);
        }
        return Collections.nCopies(commands.size(), failure);
    }

    /** Records the commands that fail in {@link #forEach}, and goes on as a node's batch does. */
    private static final class Batch extends AbstractList<Command> {
        private final List<Command> commands;
        private final SortedMap<Integer, Reply> failed = new TreeMap<>();

        Batch(List<Command> commands) {
            this.commands = commands;
        }

        @Override
        public Command get(int offset) {
            return commands.get(offset);
        }

        @Override
        public int size() {
            return commands.size();
        }

        @Override
        public void forEach(Consumer<? super Command> action) {
            for (int offset = 0; offset < size(); offset++) {
                try {
                    if (!failed.containsKey(offset)) {
                        Command command = get(offset);
                        var _ = runCommand(() -> {
                            action.accept(command);
                            return command;
                        });
                    }
                } catch (CommandFailedException e) {
                    failed.put(offset, failing(e));
                }
            }
        }
    }

    private static Reply failing(CommandFailedException failure) {
        return new Reply(new SessionAnswer.Failed(failure.code()).encode(), "", failure);
    }

    private static Reply returning(byte @Nullable [] result) {
        return result == null ? new Reply(new byte[0], "returned null", null) : new Reply(result, "", null);
    }

    boolean hasResult() {
        return failure.isEmpty();
    }

    boolean isFailedCommand() {
        return hasResult() && cause instanceof CommandFailedException;
    }

    /** The array that the state machine returned; empty if there is no result. */
    byte[] result() {
        return result;
    }

    @Nullable
    Throwable cause() {
        return cause;
    }

    /** Returns a copy that does not share the result array. */
    Reply copy() {
        return new Reply(result.clone(), failure, cause);
    }

    /** Ignores exception messages, which may contain object identities. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Reply reply
                && hasResult() == reply.hasResult()
                && Arrays.equals(result, reply.result)
                && Objects.equals(classOf(cause), classOf(reply.cause));
    }

    private static @Nullable Class<?> classOf(@Nullable Throwable cause) {
        return cause == null ? null : cause.getClass();
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(result);
    }

    @Override
    public String toString() {
        if (hasResult() && cause instanceof CommandFailedException failed) {
            return "failed with code " + failed.code();
        }
        return hasResult() ? "returned " + ByteFormat.of(result) : failure;
    }

    /** An index function that has thrown makes its command throw on return, as on a node. */
    private static <T> T runCommand(Supplier<T> command) {
        return ChangeScope.runCommand(() -> {
            T result = command.get();
            Objects.requireNonNull(ChangeScope.current()).throwObjection();
            return result;
        });
    }
}
