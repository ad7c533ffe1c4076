package io.balsa.raft.internal.feature.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PeerLinksTest {

    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId LEADER = NodeId.of(2);
    private static final long TIMEOUT = 1000;

    @Test
    void aLateMessageDoesNotHideThatTheLeaderWasRolledBack() {
        RaftCore core = core();
        PeerLinks links = new PeerLinks(core, () -> 0, TIMEOUT, Levels.LATEST_LIBRARY);
        links.learn(supporting(1), heartbeat(5));
        core.step(new Input.Received(heartbeat(5)));

        links.learn(supporting(2), heartbeat(4));

        assertThat(links.maxApplication(LEADER)).isOne();
    }

    private static Heartbeat heartbeat(long term) {
        return new Heartbeat(term, LEADER, SELF, 0, 1);
    }

    private static MessageHeader supporting(int level) {
        SupportedLevels supported = new SupportedLevels(Levels.LATEST_LIBRARY, 1, level);
        return new MessageHeader(History.NONE, false, Levels.BASELINE, supported, 1, 0, Readiness.READY);
    }

    private static RaftCore core() {
        Membership members = Membership.ofVoters(List.of(new Member(SELF, "a"), new Member(LEADER, "b")));
        StoredState stored = new MemoryStorage().open(new NodeIdentity("test", SELF, 1), members);
        CoreOptions options = new CoreOptions(0, TIMEOUT, TIMEOUT, TIMEOUT, 0, 1024, 0);
        SendWindow window = new SendWindow(1, 1, 1024);
        CoreSettings settings = new CoreSettings(TIMEOUT, TIMEOUT / 10, true, true, 1024, window, 1024, 1024, options);
        return new RaftCore(SELF, settings, stored, new SplittableRandom(1), 0);
    }
}
