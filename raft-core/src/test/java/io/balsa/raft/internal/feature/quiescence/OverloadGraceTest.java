package io.balsa.raft.internal.feature.quiescence;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class OverloadGraceTest {

    private static final long TIMEOUT = 1000;
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId LEADER = NodeId.of(2);

    private long nowNanos;

    @Test
    void anOverloadedFollowerWaitsLongerButNotForever() {
        assertThat(timeUntilLeaderIsLost(true, true)).isBetween(10 * TIMEOUT, 12 * TIMEOUT);
    }

    @Test
    void aSilentHostGetsNoGrace() {
        assertThat(timeUntilLeaderIsLost(true, false)).isBetween(TIMEOUT, 2 * TIMEOUT);
    }

    @Test
    void beatsCountOnlyUnderOverload() {
        assertThat(timeUntilLeaderIsLost(false, true)).isBetween(TIMEOUT, 2 * TIMEOUT);
    }

    @Test
    void aLeaderThatCampaignsGetsNoGrace() {
        assertThat(timeUntilLeaderIsLost(true, true, new PreVote(1, LEADER, SELF, LogPosition.ZERO)))
                .isBetween(TIMEOUT, 3 * TIMEOUT);
    }

    private Hosting host(boolean overloaded, boolean beats) {
        return (Hosting) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Hosting.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "isOverloaded" -> overloaded;
                    case "silentNanos" -> beats ? 0L : nowNanos;
                    default -> throw new AssertionError(method);
                });
    }

    private static RaftCore core() {
        StoredState stored = new MemoryStorage()
                .open(
                        new NodeIdentity("test", SELF, 1),
                        Membership.ofVoters(List.of(new Member(SELF, "a"), new Member(LEADER, "b"))));
        CoreSettings settings = new CoreSettings(
                TIMEOUT,
                TIMEOUT / 10,
                true,
                true,
                1024,
                new SendWindow(1, 1, 1024),
                1024,
                1024,
                new CoreOptions(0, TIMEOUT, TIMEOUT, TIMEOUT, 0, 1024, 0));
        return new RaftCore(SELF, settings, stored, new SplittableRandom(1), 0);
    }

    private long timeUntilLeaderIsLost(boolean overloaded, boolean beats, Message... repeated) {
        RaftCore core = core();
        OverloadGrace grace = new OverloadGrace(core, host(overloaded, beats), TIMEOUT, core::step);
        core.step(new Input.Received(new Heartbeat(1, LEADER, SELF, 0, 1)));
        while (core.leader().isPresent() && nowNanos < 100 * TIMEOUT) {
            nowNanos += TIMEOUT / 10;
            grace.beforeTime(nowNanos);
            core.step(new Input.TimePassed(nowNanos));
            List.of(repeated).forEach(message -> grace.onMessage(message, nowNanos));
        }
        return nowNanos;
    }
}
