package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.support.NamedThreads;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that changes links. An {@link Error} in a task can leave a link half-changed or end a periodic task,
 * so the timer records the error, and the transport reports a failure. Recording allocates nothing: the heap may be
 * full.
 *
 * <p>Thread-safe. Tasks submitted after shutdown are discarded.
 */
public final class LinkTimer extends ScheduledThreadPoolExecutor {

    private volatile @Nullable Throwable error;

    public LinkTimer(String name) {
        super(1, new DiscardPolicy());
        NamedThreads threads = new NamedThreads(name);
        setThreadFactory(work -> threads.newThread(recordingErrors(work)));
        setRemoveOnCancelPolicy(true);
    }

    public Optional<String> failure() {
        return Optional.ofNullable(error).map(cause -> "the timer thread of the HTTP transport failed with " + cause);
    }

    /** {@link #execute} calls this too. */
    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(recordingErrors(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(recordingErrors(task), first, delay, unit);
    }

    private Runnable recordingErrors(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Error e) {
                error = e;
                throw e;
            }
        };
    }
}
