package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ByteBudgetRaceTest {

    @Test
    void onlyOneOfTwoReservationsGetsTheLastBytes() {
        Race.explore(() -> {
            ByteBudget host = new ByteBudget(40);
            ByteBudget share = host.share(4);
            AtomicInteger granted = new AtomicInteger();
            Runnable reserve = () -> granted.addAndGet(share.tryReserve(6) ? 1 : 0);

            return Race.of(reserve, reserve, () -> host.add(1)).then(() -> {
                assertThat(granted).hasValue(1);
                assertThat(share.used()).isEqualTo(6);
                assertThat(host.used()).isEqualTo(7);
            });
        });
    }

    @Test
    void aDetachedShareReturnsEachByteOnce() {
        Race.explore(() -> {
            ByteBudget host = new ByteBudget(40);
            ByteBudget share = host.share(4);
            share.add(3);
            Runnable user = () -> {
                share.tryReserve(5);
                share.release(3);
                share.add(1);
            };

            return Race.of(user, share::detach, share::detach)
                    .then(() -> assertThat(host.used()).isZero());
        });
    }
}
