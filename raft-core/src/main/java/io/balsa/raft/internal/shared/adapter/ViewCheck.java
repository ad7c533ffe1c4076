package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.QueryHandler;
import java.util.Optional;

/**
 * Captures the views of one state machine. A view skips the {@code query} of a wrapper, which may check access, so one from behind a wrapper
 * is refused for good unless the configuration allows it (ADR 218). Not thread-safe.
 */
public final class ViewCheck {

    private record Capture(ViewCheck check, QueryHandler machine) {}

    private static final ScopedValue<Capture> CAPTURE = ScopedValue.newInstance();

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
        return CAPTURE.isBound() ? CAPTURE.get().check.captureInside(machine) : machine.captureView();
    }

    private Optional<QueryHandler> captureInside(QueryHandler machine) {
        Capture capture = new Capture(this, machine);
        Optional<QueryHandler> view = ScopedValue.where(CAPTURE, capture).call(machine::captureView);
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
        if (CAPTURE.isBound()) {
            onView(CAPTURE.get(), maker);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a wrapper may forward equals
    private static void onView(Capture capture, QueryHandler maker) {
        capture.check.hasMetWrapper |= maker != capture.machine && !capture.check.allowsWrappers;
    }
}
