package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.shared.support.ThreadScoped;
import java.util.Optional;

/**
 * Captures the views of one state machine. A view skips the {@code query} of a wrapper, which may check access, so one from behind a wrapper
 * is refused for good unless the configuration allows it (ADR 218). Not thread-safe.
 */
public final class ViewCheck {

    private record Capture(ViewCheck check, QueryHandler machine) {}

    private static final ThreadScoped<Capture> CAPTURE = new ThreadScoped<>();

    private final boolean allowsWrappers;
    private final Runnable onRefusal;
    private boolean hasMetWrapper;

    /** @param onRefusal runs at most once */
    public ViewCheck(boolean allowsWrappers, Runnable onRefusal) {
        this.allowsWrappers = allowsWrappers;
        this.onRefusal = onRefusal;
    }

    /** The state machine's view; empty if it has none, or if its views are refused. */
    public Optional<QueryHandler> capture(QueryHandler machine) {
        if (hasMetWrapper) {
            return Optional.empty();
        }
        Optional<QueryHandler> view = captureInside(machine);
        if (hasMetWrapper) {
            onRefusal.run();
        }
        return view;
    }

    /** For a wrapper of the testkit, which does not count: the running check judges the application's state machine instead. */
    public static Optional<QueryHandler> captureBehindTestkit(QueryHandler machine) {
        Capture capture = CAPTURE.get();
        return capture != null ? capture.check.captureInside(machine) : machine.captureView();
    }

    private Optional<QueryHandler> captureInside(QueryHandler machine) {
        Capture capture = new Capture(this, machine);
        Optional<QueryHandler> view = CAPTURE.call(capture, machine::captureView);
        if (view.isPresent() && isProxy(machine.getClass())) {
            hasMetWrapper |= !allowsWrappers;
        } else if (view.orElse(null) instanceof OwnView own) {
            onView(capture, own.machine()); // a wrapper may have captured it on another thread
        }
        return view.filter(_ -> !hasMetWrapper);
    }

    private static boolean isProxy(Class<?> type) {
        return type.getSuperclass().getName().equals("java.lang.reflect.Proxy")
                || type.getName().contains("CGLIB$$");
    }

    /** This state machine of the library makes a view. */
    static void onOwnView(QueryHandler maker) {
        Capture capture = CAPTURE.get();
        if (capture != null) {
            onView(capture, maker);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a wrapper may forward equals
    private static void onView(Capture capture, QueryHandler maker) {
        capture.check.hasMetWrapper |= maker != capture.machine && !capture.check.allowsWrappers;
    }
}
