package io.balsa.raft.runtime.machine;

import io.balsa.raft.QueryHandler;
import java.lang.StackWalker.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Captures the views of one state machine, and refuses them for good if they would skip the {@code query} of a wrapper (ADR 218).
 *
 * <p>Each {@code captureView} between this class and the library's state machine must add a handler to the view. Only the stack shows a
 * wrapper in the middle, so the first query that reaches an {@link OwnView} counts both. One thread captures, and any thread may query.
 */
public final class ViewCheck {

    private static final ThreadLocal<@Nullable ViewCheck> CAPTURING = new ThreadLocal<>();

    // A handler that is a method reference has only a hidden frame.
    private static final StackWalker STACK =
            StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));

    private final Runnable onRefusal;
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile @Nullable ViewCheck outer; // the node's check, if this one belongs to a wrapper of the testkit
    private boolean hasMetOwnView; // in the running capture

    /** @param onRefusal runs at most once, on any thread */
    public ViewCheck(Runnable onRefusal) {
        this.onRefusal = onRefusal;
    }

    /** Once this is true, the answers of all views must be discarded. */
    public boolean isRefused() {
        return refused.get();
    }

    /** The state machine's view; empty if it has none, or if its views are refused. */
    public Optional<QueryHandler> capture(QueryHandler machine) {
        if (isRefused()) {
            return Optional.empty();
        }
        ViewCheck enclosing = CAPTURING.get();
        outer = enclosing;
        hasMetOwnView = false;
        CAPTURING.set(this);
        try {
            return machine.captureView().flatMap(view -> accept(machine, view));
        } finally {
            CAPTURING.set(enclosing);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a proxy may forward equals
    private Optional<QueryHandler> accept(QueryHandler machine, QueryHandler view) {
        if (view instanceof OwnView own && own.machine() == machine) {
            own.pass(this);
            return Optional.of(view);
        } else if (view instanceof OwnView || (!hasMetOwnView && isProxy(machine.getClass()))) {
            refuse();
            return Optional.empty();
        }
        return Optional.of(new Boundary(view));
    }

    /** A generated proxy forwards every method, and nothing shows whether it has wrapped a view that the application has made. */
    private static boolean isProxy(Class<?> type) {
        return type.getSuperclass().getName().equals("java.lang.reflect.Proxy")
                || type.getName().contains("CGLIB$$");
    }

    private void refuse() {
        if (refused.compareAndSet(false, true)) {
            onRefusal.run();
        }
        ViewCheck enclosing = outer;
        if (enclosing != null) {
            enclosing.refuse();
        }
    }

    /** The check for which this thread is capturing a view; null if there is none. */
    static @Nullable ViewCheck onOwnView() {
        ViewCheck check = CAPTURING.get();
        if (check != null) {
            check.hasMetOwnView = true;
        }
        return check;
    }

    /** The top-level class of each call of {@code captureView} that this class has led to. */
    static List<Class<?>> capturesOnStack() {
        return callsOnStack("captureView", "()Ljava/util/Optional;");
    }

    /**
     * Refuses the views, unless this thread's query has come through a handler for each of these calls of {@code captureView}. A handler
     * that is written in a wrapper's class counts for that class only.
     */
    void requireHandlers(List<Class<?>> captures) {
        List<Class<?>> bare = new ArrayList<>(captures);
        int others = isBehindBoundary() ? 0 : 1; // some handler has moved the query to this thread
        for (Class<?> handler : callsOnStack("query", "([B)[B")) {
            if (!bare.remove(handler) && !captures.contains(handler)) {
                others++;
            }
        }
        if (bare.size() > others) {
            refuse();
            throw new IllegalStateException(
                    "this view would skip a wrapper's query(), so the node runs the query again");
        }
    }

    private static boolean isBehindBoundary() {
        return STACK.walk(
                frames -> frames.anyMatch(frame -> frame.getDeclaringClass().equals(Boundary.class)));
    }

    private static List<Class<?>> callsOnStack(String method, String descriptor) {
        return STACK.walk(frames -> frames.dropWhile(ViewCheck::isOwn)
                .takeWhile(frame -> !isOwn(frame))
                .filter(frame -> QueryHandler.class.isAssignableFrom(frame.getDeclaringClass())
                        && frame.getMethodName().equals(method)
                        && frame.getDescriptor().equals(descriptor))
                .<Class<?>>map(frame -> frame.getDeclaringClass().getNestHost())
                .toList());
    }

    private static boolean isOwn(StackWalker.StackFrame frame) {
        return frame.getDeclaringClass().getNestHost().equals(ViewCheck.class);
    }

    /** Marks on the stack where the application's handlers begin. */
    private record Boundary(QueryHandler view) implements QueryHandler {
        @Override
        public byte[] query(byte[] query) {
            return view.query(query);
        }
    }
}
