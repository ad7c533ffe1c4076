package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.IdleStrategy;
import io.balsa.raft.concurrency.Race;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.TaskAgent;
import io.balsa.raft.internal.runtime.agent.ThreadScheduler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pools run on the production scheduler, but without the host's sampling, which would make up for some lost wake-ups. */
@Tag("long")
class AgentPoolRaceTest {

    @Test
    void aWakeUpDuringACycleIsNeverLost() {
        withWorkers(1, pool -> {
            pool.handle.wake();
            pool.agent.call(pool.handle::wake);
        });
    }

    @Test
    void aBatchedWakeUpIsNeverLost() {
        withWorkers(1, pool -> {
            pool.handle.wake();
            pool.agent.call(() -> pool.agents.batch(pool.handle::wake, true));
        });
    }

    @Test
    void aBlockedAgentDoesNotHoldUpTheNext() {
        withWorkers(2, pool -> {
            CountDownLatch unblocked = new CountDownLatch(1);
            TaskAgent blocked = new TaskAgent();
            blocked.put(() -> Race.waitFor(unblocked));
            pool.agents.add(blocked, pool.agent::onFailure).wake();
            pool.agent.call(pool.handle::wake);
            unblocked.countDown();
        });
    }

    @Test
    void anAgentThatIsQueuedTwiceRunsOnOneWorkerAtATime() {
        Race.explore(() -> {
            Pool pool = new Pool(2);
            List<AbstractAgent> workers = pool.agents.workers();
            pool.handle.wake();
            pool.handle.stop();

            return Race.of(workers.get(0)::doWork, workers.get(1)::doWork).then(pool.agent::assertStopped);
        });
    }

    @Test
    void anAgentThatStopsWhileItsPoolClosesGetsItsLastCycle() {
        Race.explore(() -> {
            Pool pool = new Pool(1);
            pool.agent.put(() -> {});

            return Race.of(pool.agents.workers().get(0)::onStop, pool.handle::stop)
                    .then(pool.agent::assertStopped);
        });
    }

    @Test
    void theReadyQueueHandsOutEachAgentOnce() {
        Race.explore(() -> {
            ReadyQueue queue = new ReadyQueue();
            IntFunction<PooledAgent> agent = number -> new PooledAgent(null, null, null, number);
            queue.add(new PooledAgent[] {agent.apply(1), agent.apply(2)}, 0);
            PooledAgent[] later = {agent.apply(3)};
            Queue<Long> taken = new ConcurrentLinkedQueue<>();
            Runnable poll = () -> {
                PooledAgent next = queue.poll();
                if (next == null && !queue.isEmpty()) { // a worker's check before it parks
                    next = queue.poll();
                }
                taken.add(next.number);
            };
            Runnable addAndPoll = () -> {
                queue.add(later, 0);
                poll.run();
            };

            return Race.of(poll, poll, addAndPoll).then(() -> {
                assertThat(taken).containsExactlyInAnyOrder(1L, 2L, 3L);
                assertThat(queue.isEmpty()).isTrue();
            });
        });
    }

    private static void withWorkers(int count, Consumer<Pool> caller) {
        Race.explore(count * count, () -> {
            Pool pool = new Pool(count);
            AgentGroup workers = new AgentGroup(() -> 0, pool.agents.workers());
            ThreadScheduler scheduler = new ThreadScheduler("race", IdleStrategy.PARK);
            CountDownLatch ended = new CountDownLatch(count);
            return Race.of(() -> {
                        workers.run(scheduler, pool.agent::onFailure, worker -> ended.countDown());
                        caller.accept(pool);
                        workers.stop();
                        Race.waitFor(ended);
                    })
                    .then(pool.agent::assertDrained);
        });
    }

    /** A pool with one agent, and a clock that never advances. */
    private static final class Pool {
        final TaskAgent agent = new TaskAgent();
        final AgentPool agents;
        final PooledAgent handle;

        Pool(int workers) {
            agents = new AgentPool("pool", workers, () -> 0);
            agents.borrowThreads();
            handle = agents.add(agent, agent::onFailure);
        }
    }
}
