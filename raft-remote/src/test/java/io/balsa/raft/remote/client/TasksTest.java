package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TasksTest {

    private final List<String> ran = new ArrayList<>();
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final Tasks tasks = new Tasks(new ManualThread(), Runnable::run, () -> ran.add("flush"));

    @Test
    void aCallerRunsOnlyItsOwnTaskAndLeavesLaterOnesToTheClientsThread() {
        assertThat(tasks.claim()).isTrue();
        tasks.execute(() -> ran.add("later"));
        assertThat(scheduled).isEmpty();

        tasks.runClaimed(() -> ran.add("own"));

        assertThat(ran).containsExactly("own", "flush");
        scheduled.remove().run();
        assertThat(ran).containsExactly("own", "flush", "later", "flush");
        assertThat(scheduled).isEmpty();
    }

    @Test
    void noCallerOvertakesAQueuedOrRunningTask() {
        tasks.execute(() -> ran.add("claimed: " + tasks.claim()));
        assertThat(tasks.claim()).isFalse();

        scheduled.remove().run();

        assertThat(ran).containsExactly("claimed: false", "flush");
        assertThat(tasks.claim()).isTrue();
    }

    private final class ManualThread implements Environment {

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            scheduled.add(task);
        }

        @Override
        public void runHere(Runnable task) {
            task.run();
        }

        @Override
        public Runnable send(
                URI endpoint, byte[] batch, long nanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
            throw new UnsupportedOperationException();
        }
    }
}
