package io.balsa.raft.spring;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/** Starts the node or host before web servers, schedulers and message listeners, and closes it after they have stopped. */
final class NodeLifecycle implements SmartLifecycle, ApplicationListener<ApplicationReadyEvent> {

    static final int PHASE = -1000;

    private final Runnable start;
    private final Runnable close;
    private final Supplier<CompletableFuture<Void>> terminated;
    private volatile boolean running;

    NodeLifecycle(Runnable start, Runnable close, Supplier<CompletableFuture<Void>> terminated) {
        this.start = start;
        this.close = close;
        this.terminated = terminated;
    }

    @Override
    public void start() {
        start.run();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        close.run();
    }

    /** Not done in {@link #start()}: Spring reports a correct liveness state after that, which would hide an early failure. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        var _ = terminated.get().whenComplete((_, failure) -> {
            if (failure != null && running) {
                AvailabilityChangeEvent.publish(event.getApplicationContext(), failure, LivenessState.BROKEN);
            }
        });
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** A node or host starts only once, so it keeps running while a cached test context is paused. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
