package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.Measured;
import io.balsa.raft.internal.shared.access.StateMeter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(60)
class HeapWarningTest {

    /** A state machine that claims a fifth of the heap. */
    private static final class Large implements StateMachine, Measured {
        private final StateMeter meter = new StateMeter();

        Large() {
            meter.publish(visitor -> {}, Runtime.getRuntime().maxMemory() / 5);
        }

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public StateMeter stateMeter() {
            return meter;
        }
    }

    @Test
    void theOpenGroupsOfAJvmAreJudgedTogether() {
        try (Nodes nodes = new Nodes("shop")) {
            RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(group -> new Large()));
            List<Member> members = List.of(Member.of(1, "local:1"));
            RaftNode first = host.create(1, members).join();
            assertThat(first.health().has(Kind.HEAP_LOW)).isFalse();

            host.create(2, members).join();
            assertThat(first.health().has(Kind.HEAP_LOW)).isTrue();
            assertThat(host.health().has(Kind.HEAP_LOW)).isTrue();

            host.destroy(2).join();
            host.restart(1).join();
            assertThat(host.health().has(Kind.HEAP_LOW)).isFalse();
        }
    }
}
