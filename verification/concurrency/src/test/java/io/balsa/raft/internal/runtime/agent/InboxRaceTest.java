package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class InboxRaceTest {

    @Test
    void eachItemIsTakenOnceAndInItsProducersOrder() {
        Race.explore(() -> {
            Inbox<Integer> inbox = new Inbox<>();
            Queue<Integer> taken = new ArrayDeque<>();
            Runnable producer = () -> {
                inbox.put(1);
                inbox.put(2);
            };
            Runnable consumer = () -> {
                inbox.drainTo(taken);
                taken.addAll(inbox.takeAll());
            };

            return Race.of(producer, () -> inbox.put(3), consumer).then(() -> {
                assertThat(inbox.size()).isEqualTo(3 - taken.size());
                inbox.drainTo(taken);
                assertThat(taken).containsExactlyInAnyOrder(1, 2, 3).containsSubsequence(1, 2);
            });
        });
    }

    /** After an agent has stopped, its producers drain the inbox to fail their own requests. */
    @Test
    void producersThatDrainTakeEachItemOnce() {
        Race.explore(() -> {
            Inbox<Integer> inbox = new Inbox<>();
            Queue<Integer> taken = new ConcurrentLinkedQueue<>();
            IntFunction<Runnable> producer = item -> () -> {
                inbox.put(item);
                inbox.drainTo(taken);
            };

            return Race.of(producer.apply(1), producer.apply(2))
                    .then(() -> assertThat(taken).containsExactlyInAnyOrder(1, 2));
        });
    }
}
