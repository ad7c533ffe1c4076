package io.balsa.raft.remote.io;

import io.balsa.raft.internal.shared.support.ContextLoader;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** A pool whose threads have the context class loader of its creator. Jetty would give them the loader of its own classes. */
public final class JettyThreads extends QueuedThreadPool {

    private static final int MIN_THREADS = 2;

    private final ContextLoader loader = ContextLoader.current();

    public JettyThreads(String name, int maxThreads) {
        super(maxThreads, MIN_THREADS);
        setName(name);
    }

    @Override
    public Thread newThread(Runnable work) {
        return loader.giveTo(super.newThread(work));
    }

    /** Stops a server or client. A pending interrupt is put off, because Jetty would give up at it. */
    public static void stopNow(LifeCycle part) {
        boolean interrupted = Thread.interrupted();
        try {
            LifeCycle.stop(part);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
