package io.balsa.raft.internal.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.shared.access.Completion;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RequestRaceTest {

    @Test
    void onlyOneOfTwoReadsGetsTheLastSlot() {
        Race.explore(() -> {
            ReadSlots slots = new ReadSlots(1, () -> {});
            AtomicInteger granted = new AtomicInteger();
            Runnable read = () ->
                    granted.addAndGet(slots.tryAcquire(Completion.ON_EXECUTOR).isPresent() ? 1 : 0);

            return Race.of(read, read).then(() -> {
                assertThat(granted).hasValue(1);
                assertThat(slots.waiting()).isOne();
            });
        });
    }

    @Test
    void aReadThatTimesOutWhileItIsServedFreesItsSlotOnce() {
        Race.explore(() -> {
            ReadSlots slots = new ReadSlots(1, () -> {});
            ReadSlots.Slot<Integer> slot =
                    slots.<Integer>tryAcquire(Completion.ON_EXECUTOR).orElseThrow();
            TimeoutException timeout = new TimeoutException();
            Runnable serve = () -> {
                slot.release();
                slot.complete(1);
            };

            return Race.of(serve, () -> slot.completeExceptionally(timeout), slot::release)
                    .then(() -> {
                        assertThat(slots.waiting()).isZero();
                        assertThat(slots).extracting("cancelled").hasToString("0");
                    });
        });
    }

    @Test
    void aBatcherThatAwaitsACompletionIsWoken() {
        assertWokenIf(requests -> requests.awaitsCompletion(1));
    }

    @Test
    void aBatcherThatAwaitsTheEndOfCompletionsIsWoken() {
        assertWokenIf(CallbackRequests::awaitsEnd);
    }

    private static void assertWokenIf(Predicate<CallbackRequests> waits) {
        Race.explore(() -> {
            CallbackRequests requests = new CallbackRequests(new Inbox<>());
            CountDownLatch woken = new CountDownLatch(1);
            requests.whenDue(woken::countDown);
            Runnable apply = () -> {
                requests.begin();
                requests.next();
                requests.reach(1);
                requests.end(1);
            };

            return Race.of(apply, () -> {
                if (waits.test(requests)) {
                    Race.waitFor(woken);
                }
            });
        });
    }
}
