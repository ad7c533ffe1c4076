package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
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
    void aHostHoldsOneOversizedItemBesideTheOthersUntilItsGroupStops() {
        ByteBudget shared = ByteBudget.withOversized(16 * MIB, 4 * MIB, 16 * MIB);
        ByteBudget first = shared.share(4);
        ByteBudget second = shared.share(4);

        assertThat(first.tryReserve(MIB)).isTrue();
        assertThat(first.tryReserve(100 * MIB)).isTrue();
        assertThat(first.tryReserve(3 * MIB)).isTrue();
        assertThat(second.isCrowdedOut()).isFalse();
        assertThat(second.tryReserve(5 * MIB)).isFalse();
        assertThat(shared.used()).isEqualTo(104L * MIB);

        first.detach();

        assertThat(shared.used()).isZero();
        assertThat(second.tryReserve(100 * MIB)).isTrue();
    }

    @Test
    void aCommandAsLargeAsASmallHostsBudgetLeavesSpaceForOtherGroups() {
        Hosting.Budgets budgets = Hosting.Budgets.ofHost(RaftConfig.builder()
                .maxCommandBytes(16 * MIB)
                .maxPendingBytes(4 * MIB)
                .build());

        assertThat(budgets.share().pending().tryReserve(4 * MIB)).isTrue();
        assertThat(budgets.share().pending().tryReserve(100)).isTrue();
    }

    @Test
    void aRunOfSmallItemsIsNotTakenForAnOversizedOne() {
        ByteBudget budget = ByteBudget.withOversized(16 * MIB, 4 * MIB, 16 * MIB);
        Stream.of(3, 3, 100).forEach(mib -> budget.tryReserve(mib * MIB));

        budget.release(6 * MIB, 2);

        assertThat(Stream.of(4, 4, 4, 4)).allMatch(mib -> budget.tryReserve(mib * MIB));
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
