package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftHost;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("SharedStateMachineTest: One state machine for several groups")
@Timeout(60)
final class SharedStateMachineTest {

    private static class Echo implements StateMachine {
        private final byte[] snapshot;

        Echo(int snapshotBytes) {
            snapshot = new byte[snapshotBytes];
        }

        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.of(out -> out.write(snapshot));
        }
    }

    private static final class Queried extends Echo implements QueryHandler {
        Queried(int snapshotBytes) {
            super(snapshotBytes);
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }
    }

    private static final class Clock extends Echo implements TimedStateMachine {
        Clock() {
            super(0);
        }

        @Override
        public long nextDeadline() {
            return NO_DEADLINE;
        }

        @Override
        public void advance(long now) {}
    }

    @AutoClose
    private final Hosts hosts = new Hosts();

    @Test
    void isRefusedIfItAnswersQueriesAndHasState() {
        RaftHost host = startWith(new Queried(1));
        create(host, 1);

        assertThatThrownBy(() -> create(host, 2)).hasMessageContaining("create a new state machine for each group");

        assertThat(host.groups()).containsExactly(1);
        assertThat(hosts.add(1, 5)).isEqualTo(5);
        assertThat(host.group(1).snapshots().trigger().join().index()).isPositive();
    }

    @Test
    void servesTheSameGroupAgainOrAnotherAfterItsDeletion() {
        RaftHost host = startWith(new Queried(1));
        create(host, 1);

        host.restart(1).join();
        host.destroy(1).join();
        create(host, 2);

        assertThat(hosts.add(2, 5)).isEqualTo(5);
    }

    @Test
    void writesNoSnapshotOfItsMixedStateEvenAfterTheOtherGroupIsGone() {
        RaftHost host = startWith(new Echo(1));
        create(host, 1);
        create(host, 2);
        hosts.add(1, 5);
        host.destroy(2).join();

        assertThatThrownBy(host.group(1).snapshots().trigger()::join)
                .hasStackTraceContaining("several groups share one state machine");

        assertThat(host.group(1).snapshots().latest()).isEmpty();
    }

    static List<StateMachine> stateless() {
        return List.of(new Echo(0), new Queried(0), new Clock());
    }

    @ParameterizedTest
    @MethodSource("stateless")
    void worksWithoutState(StateMachine shared) {
        RaftHost host = startWith(shared);
        create(host, 1);
        create(host, 2);

        assertThat(hosts.add(2, 5)).isEqualTo(5);
        assertThat(host.group(2).snapshots().trigger().join().index()).isPositive();
    }

    private RaftHost startWith(StateMachine shared) {
        hosts.settings = builder -> builder.stateMachines(group -> shared);
        return hosts.start(1);
    }

    private static void create(RaftHost host, int group) {
        host.create(group, List.of(Hosts.member(1))).join().awaitLeader().join();
    }
}
