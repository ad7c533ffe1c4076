package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.support.ThreadScoped;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows when one of the library's codecs would change a value (ADR 234). The decision belongs to the thread, so it also
 * reaches a codec that the application has wrapped.
 */
public final class ValueLoss {

    /** Why the library itself encodes a value. It then gets the loss instead of an exception. */
    public enum Purpose {
        ROW,
        RESULT,
        /** A table's key, which the table compares with its copy, or a value that is already stored. It needs no check. */
        UNCHECKED
    }

    /** The refusal of a value that would not come back as it is. */
    public static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        public Refusal(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** A value's bytes, and the first loss that its codec has reported; null if there is none. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Encoded(byte[] bytes, @Nullable String loss) {}

    private static final class Question {
        private final Purpose purpose;
        private @Nullable String loss;

        Question(Purpose purpose) {
            this.purpose = purpose;
        }
    }

    private static final int MAX_CAUSES = 32;

    private static final ThreadScoped<Question> QUESTION = new ThreadScoped<>();

    private ValueLoss() {}

    /** Encodes a value for the library. */
    public static <T> Encoded encode(Purpose purpose, Function<T, byte[]> encoder, T value) {
        Question question = new Question(purpose);
        byte[] bytes = QUESTION.call(question, () -> encoder.apply(value));
        return new Encoded(bytes, question.loss);
    }

    /** Why this thread encodes; null if the application has called the codec, or the library has for a snapshot or a query. */
    public static @Nullable Purpose purpose() {
        Question question = QUESTION.get();
        return question == null ? null : question.purpose;
    }

    /** Whether this thread's state has the library level of exact values. A thread without a state has the latest level. */
    public static boolean isExact() {
        Call call = Call.current();
        return call.kind() == Call.Kind.OTHER
                || call.stateLevel() == Call.NO_LEVEL
                || LibraryFeature.EXACT_VALUES.isActiveAt(call.stateLevel());
    }

    /** Whether this thread encodes a row or a command's result that keeps a declared order. A row that a constructor puts does not. */
    public static boolean keepsDeclaredOrder(@Nullable Purpose purpose, Call call) {
        return (purpose == Purpose.ROW || purpose == Purpose.RESULT)
                && (call.stateLevel() == Call.NO_LEVEL
                        ? ChangeScope.current() != null || call.isRestore()
                        : LibraryFeature.FAITHFUL_JSON.isActiveAt(call.stateLevel()));
    }

    /** Whether this thread encodes for no state machine, as a client does. */
    public static boolean isForCaller() {
        return Call.current().kind() == Call.Kind.OTHER && ChangeScope.current() == null && purpose() == null;
    }

    /**
     * A codec reports that the bytes which it is about to return lose data.
     *
     * @param loss names the value, but not its contents
     * @throws Refusal unless the loss must be tolerated here
     */
    public static void report(String loss) {
        Call call = Call.current();
        Question question = QUESTION.get();
        if (question != null) {
            question.loss = question.loss == null ? loss : question.loss;
        } else if (isExact() && mayFail(call.kind())) {
            if (isForCaller()) {
                // On its own thread, a command might get the bytes instead.
                RunningStates.awaitChanges(_ -> true, "a value that its codec would change is encoded");
            }
            throw new Refusal(loss, null);
        } else {
            call.onLoss(loss);
        }
    }

    /** The outermost refusal among this failure and its causes. */
    public static Optional<Refusal> refusalIn(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(Refusal.class::isInstance)
                .map(Refusal.class::cast)
                .findFirst();
    }

    /** An operator can skip a command but no other entry, and a stored state must open. */
    private static boolean mayFail(Call.Kind kind) {
        return switch (kind) {
            case OTHER, VALIDATION, INDEX_KEY, QUERY, COMMAND, CAPTURE, WRITE -> true;
            case TIME, LEVEL_CHANGE, DEADLINE, RESTORE -> false;
        };
    }
}
