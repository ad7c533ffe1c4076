package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/** Starts the node before web servers, schedulers and message listeners, and closes it after they have stopped. */
final class NodeLifecycle implements SmartLifecycle, ApplicationListener<ApplicationReadyEvent> {

    private static final int PHASE = -1000;

    private final RaftNode node;
    private volatile boolean running;

    NodeLifecycle(RaftNode node) {
        this.node = node;
    }

    @Override
    public void start() {
        node.start();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        node.close();
    }

    /** Not done in {@link #start}: Spring reports a correct liveness state after that, which would hide an early failure. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        var unused = node.terminated().whenComplete((closed, failure) -> {
            if (failure != null && running) {
                AvailabilityChangeEvent.publish(event.getApplicationContext(), failure, LivenessState.BROKEN);
            }
        });
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** A node starts only once, so it keeps running while a cached test context is paused. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
