package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoadPermitsTest {

    private static final int STATE_MACHINE = 0;

    private final LoadPermits permits = new LoadPermits(1024);
    private final Map<String, LoadPermits.Permit> held = new LinkedHashMap<>();

    private void claim(String group, int follower) {
        Optional<NodeId> recipient = follower == STATE_MACHINE ? Optional.empty() : Optional.of(NodeId.of(follower));
        permits.acquire(new LoadPermits.Claim(group, recipient), later -> held.put(group + follower, later))
                .ifPresent(permit -> held.put(group + follower, permit));
    }

    private LoadPermits.Permit release(String name) {
        LoadPermits.Permit permit = Objects.requireNonNull(held.remove(name));
        permit.release();
        return permit;
    }

    @Test
    void admitsOneEntryForTheStateMachinesAndOneEachForTwoPeers() {
        for (int follower : new int[] {1, 2, 3, STATE_MACHINE}) {
            claim("a", follower);
            claim("b", follower);
        }

        assertThat(held).containsOnlyKeys("a0", "a1", "a2");
    }

    @Test
    void aSecondReleaseFreesNothing() {
        claim("a", STATE_MACHINE);
        claim("b", STATE_MACHINE);
        claim("c", STATE_MACHINE);

        release("a0").release();

        assertThat(held).containsOnlyKeys("b0");
    }

    @Test
    void aPeerWithManyGroupsDoesNotStarveAnother() {
        claim("a", 1);
        claim("a", 2);
        claim("b", 1);
        claim("b", 3);

        release("a1");

        assertThat(held).containsOnlyKeys("a2", "b3");
    }

    @Test
    void aStoppedReplicaNeitherHoldsNorAwaitsAPermit() {
        claim("a", STATE_MACHINE);
        claim("a", STATE_MACHINE);
        claim("b", STATE_MACHINE);
        held.clear();

        permits.releaseAll("a");

        assertThat(held).containsOnlyKeys("b0");
    }
}
