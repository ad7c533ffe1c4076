package io.balsa.raft.runtime.machine;

import io.balsa.raft.QueryHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A view of one of the library's state machines. It stands in for the {@code query} of that state machine, and of no wrapper, so it answers
 * only once it has passed its node's {@link ViewCheck}. Thread-safe.
 */
public final class OwnView implements QueryHandler {

    /** Makes the views of one state machine. */
    public static final class Source {
        private final QueryHandler machine;
        private volatile @Nullable ViewCheck passed;

        public Source(QueryHandler machine) {
            this.machine = machine;
        }

        /** Called by the state machine's {@code captureView}. */
        public QueryHandler of(QueryHandler view) {
            ViewCheck check = ViewCheck.onOwnView();
            return check == null || check.equals(passed)
                    ? new OwnView(this, view, null, List.of())
                    : new OwnView(this, view, check, ViewCheck.capturesOnStack());
        }
    }

    private final Source source;
    private final QueryHandler view;
    private final @Nullable ViewCheck check; // null if there is nothing to check
    private final List<Class<?>> captures;

    private OwnView(Source source, QueryHandler view, @Nullable ViewCheck check, List<Class<?>> captures) {
        this.source = source;
        this.view = view;
        this.check = check;
        this.captures = captures;
    }

    public QueryHandler machine() {
        return source.machine;
    }

    void pass(ViewCheck passed) {
        source.passed = passed;
    }

    @Override
    public byte[] query(byte[] query) {
        if (check != null && !check.equals(source.passed)) {
            check.requireHandlers(captures);
            pass(check);
        }
        return view.query(query);
    }
}
