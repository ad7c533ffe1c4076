package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandCallsTest {

    private static final EntryRun RUN = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[1]));

    @Test
    void aCommandSeesTheLibraryLevel() {
        byte[] result = stateOf(command -> level()).apply(RUN, 1);

        assertThat(result).containsExactly(1);
        assertThat(Call.current()).isSameAs(Call.NONE);
    }

    @Test
    void aBatchSeesTheLibraryLevel() {
        BatchStateMachine machine = new BatchStateMachine() {
            @Override
            public byte[] apply(Command command) {
                return level();
            }

            @Override
            public List<byte[]> applyAll(List<Command> commands) {
                return commands.stream().map(this::apply).toList();
            }
        };

        List<byte[]> results = stateOf(machine).applyAll(List.of(new RunSlice(RUN, 1, 1)), () -> {});

        assertThat(results.get(0)).containsExactly(1);
        assertThat(Call.current()).isSameAs(Call.NONE);
    }

    @Test
    void aFailedCommandLeavesTheScope() {
        ReplicatedState state = stateOf(command -> {
            throw new IllegalStateException();
        });

        assertThatIllegalStateException().isThrownBy(() -> state.apply(RUN, 1));

        assertThat(Call.current()).isSameAs(Call.NONE);
    }

    private static byte[] level() {
        return new byte[] {(byte) Call.current().entryLevel()};
    }

    private static ReplicatedState stateOf(StateMachine machine) {
        return new ReplicatedState(
                new Application(machine),
                new ResultHashes(0, new Quarantine(1), checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
    }
}
