package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** An agent that runs the tasks in its inbox. It has no deadline, so only a wake-up makes it run. */
public class TaskAgent extends AbstractAgent {
    private final Inbox<Runnable> tasks = new Inbox<>();
    private boolean running;
    private int stops;
    private Throwable failure;

    public TaskAgent() {
        super("tasks");
    }

    /** Queues a task, without a wake-up. */
    public void put(Runnable task) {
        tasks.put(task);
    }

    /** Queues a task, signals it, and waits until it has run. */
    public void call(Runnable signal) {
        CountDownLatch done = new CountDownLatch(1);
        put(done::countDown);
        signal.run();
        Race.waitFor(done);
    }

    @Override
    protected int runCycle() {
        enter();
        List<Runnable> taken = tasks.takeAll();
        taken.forEach(Runnable::run);
        running = false;
        return taken.size();
    }

    private void enter() {
        if (running) {
            failure = new AssertionError("the agent ran on two threads at once, or after its stop");
        }
        running = true;
    }

    @Override
    public boolean hasWork() {
        return !tasks.isEmpty();
    }

    @Override
    public long nanosToDeadline() {
        return Long.MAX_VALUE;
    }

    @Override
    protected void end() {
        enter();
        stops++;
    }

    public void onFailure(Agent agent, Throwable cause) {
        failure = cause;
    }

    public void assertDrained() {
        assertThat(failure).isNull();
        assertThat(tasks.size()).as("tasks left").isZero();
    }

    public void assertStopped() {
        assertDrained();
        assertThat(stops).as("stops").isOne();
    }
}
