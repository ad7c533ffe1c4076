package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.SilentTransport;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("PeerDirectoryTest: When groups disagree about a host's address")
class PeerDirectoryTest {

    private static final Member RIGHT = Member.of(4, "right");
    private static final Member MISTYPED = Member.of(4, "mistyped");

    private List<Member> dialled = List.of();
    private boolean live;
    private final PeerDirectory directory = new PeerDirectory(NodeId.of(1), new Dialler(), host -> live);

    private void name(Member member, int groups) {
        for (int i = 0; i < groups; i++) {
            directory.replace(List.of(), List.of(member));
        }
    }

    @Test
    @DisplayName("the first correction counts, if the host cannot be reached")
    void corrected() {
        name(MISTYPED, 5);

        directory.checkCorrectable(RIGHT);
        directory.replace(List.of(MISTYPED), List.of(RIGHT));
        live = true;
        name(MISTYPED, 1);

        assertThat(dialled).containsExactly(RIGHT);
    }

    @Test
    @DisplayName("a mistyped address does not disconnect a reachable learner")
    void reachable() {
        name(RIGHT, 2);
        live = true;

        name(MISTYPED, 1);

        assertThat(dialled).containsExactly(RIGHT);
    }

    @Test
    @DisplayName("a voter's address counts, however many groups have a learner at another")
    void voter() {
        name(RIGHT.withStore(7), 1);

        assertThatThrownBy(() -> directory.checkCorrectable(MISTYPED)).hasMessageContaining("has the address right");
        name(MISTYPED, 5);

        assertThat(dialled).containsExactly(RIGHT);
    }

    private final class Dialler extends SilentTransport {

        @Override
        public void members(Collection<Member> members) {
            dialled = List.copyOf(members);
        }
    }
}
