package io.balsa.raft.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SharedBudgetTest {

    private static final int MIB = 1 << 20;

    private final ByteBudget host = new ByteBudget(16 * MIB);

    @Test
    void hotGroupsLeaveRoomForALightOne() {
        List<ByteBudget> hot = Stream.generate(() -> host.share(4)).limit(5).toList();
        for (int i = 0; i < 100; i++) {
            hot.get(i % 5).tryReserve(MIB);
        }

        assertThat(host.used()).isEqualTo(13L * MIB);
        assertThat(hot).allMatch(ByteBudget::isCrowdedOut);
        assertThat(host.share(4).tryReserve(MIB)).isTrue();
    }

    @Test
    void aRefusalTakesNothingFromTheHost() {
        ByteBudget group = host.share(4);

        assertThat(group.tryReserve(4 * MIB)).isTrue();
        assertThat(group.tryReserve(1)).isFalse();
        assertThat(host.used()).isEqualTo(4L * MIB);
    }

    @Test
    void aStoppedGroupReturnsItsBytesOnce() {
        ByteBudget group = host.share(4);
        group.add(100);

        group.detach();
        group.release(100);
        group.tryReserve(7);
        group.detach();

        assertThat(host.used()).isZero();
    }
}
