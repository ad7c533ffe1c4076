package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.IdleStrategy;
import io.balsa.raft.concurrency.Race;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ThreadSchedulerRaceTest {

    @Test
    void aWakeUpIsNeverLost() {
        withAgent(TaskAgent::new, (agent, handle) -> agent.call(handle::wake));
    }

    @Test
    void aLentThreadLeavesNoWorkBehind() {
        withAgent(IdlingAgent::new, (agent, handle) -> {
            CountDownLatch done = new CountDownLatch(1);
            Thread second = new Thread(() -> {
                agent.put(done::countDown);
                handle.runNow();
            });
            Race.waitFor(agent.idle);
            agent.put(second::start);
            handle.runNow();
            Race.waitFor(done);
        });
    }

    @Test
    void workQueuedBeforeTheStopIsDone() {
        withAgent(TaskAgent::new, (agent, handle) -> agent.put(() -> {}));
    }

    @Test
    void aLockInsideTheAgentDoesNotSwallowAWakeUp() {
        withAgent(LockingAgent::new, (agent, handle) -> agent.call(handle::wake));
    }

    @Test
    void aLockInsideTheAgentDoesNotSwallowTheStop() {
        withAgent(LockingAgent::new, (agent, handle) -> Race.waitFor(agent.idle));
    }

    private static <A extends TaskAgent> void withAgent(
            Supplier<A> agents, BiConsumer<A, AgentScheduler.Handle> caller) {
        Race.explore(() -> {
            A agent = agents.get();
            CountDownLatch ended = new CountDownLatch(1);
            agent.whenEnded(stopped -> ended.countDown());
            return Race.of(() -> {
                        var handle = new ThreadScheduler("race", IdleStrategy.PARK).start(agent, agent::onFailure);
                        caller.accept(agent, handle);
                        handle.stop();
                        Race.waitFor(ended);
                    })
                    .then(agent::assertStopped);
        });
    }

    /** Signals that its thread is about to park, so that a race can begin there. */
    private static class IdlingAgent extends TaskAgent {
        final CountDownLatch idle = new CountDownLatch(1);

        @Override
        public long nanosToDeadline() {
            idle.countDown();
            return Long.MAX_VALUE;
        }
    }

    /** Uses up its thread's permit just before the thread parks, as waiting for a contended lock does. */
    private static final class LockingAgent extends IdlingAgent {
        @Override
        public long nanosToDeadline() {
            long nanos = super.nanosToDeadline();
            LockSupport.unpark(Thread.currentThread());
            LockSupport.park();
            return nanos;
        }
    }
}
