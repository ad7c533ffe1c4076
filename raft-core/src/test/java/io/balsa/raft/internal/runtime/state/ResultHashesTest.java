package io.balsa.raft.internal.runtime.state;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("ResultHashesTest: The hashes of applied entries")
class ResultHashesTest {

    private static final List<byte[]> PAYLOADS =
            List.of(bytes("first"), bytes(""), bytes("a third one, of more than thirty-two bytes"), bytes("4"));

    private final List<Checkpoint> checkpoints = new ArrayList<>();
    private final ResultHashes hashes = new ResultHashes(PAYLOADS.size(), new Quarantine(1), checkpoints::add);

    @ParameterizedTest(name = "runs of {0}")
    @DisplayName("depend on payloads and results, not on how the log is split into runs")
    @ValueSource(ints = {1, 2, 3, 4})
    void areThoseOfThePayloads(int runLength) {
        for (int from = 0; from < PAYLOADS.size(); from += runLength) {
            List<byte[]> some = PAYLOADS.subList(from, Math.min(from + runLength, PAYLOADS.size()));
            EntryRun run = EntryRun.of(from + 1, 7, EntryKind.COMMAND, some);
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                hashes.add(run, index, resultOf(index), 0);
            }
        }

        assertThat(checkpoints).singleElement().satisfies(checkpoint -> {
            assertThat(checkpoint.index()).isEqualTo(4);
            assertThat(checkpoint.hash()).isEqualTo(expected());
        });
    }

    @Test
    @DisplayName("produce no checkpoints if the check is disabled")
    void areSwitchedOff() {
        ResultHashes none = new ResultHashes(0, new Quarantine(1), checkpoints::add);
        none.add(EntryRun.of(1, 7, EntryKind.COMMAND, PAYLOADS), 1, resultOf(1), 0);

        assertThat(checkpoints).isEmpty();
        assertThat(none.capture()).isEmpty();
    }

    private static long expected() {
        long hash = RollingHash.START;
        for (int i = 0; i < PAYLOADS.size(); i++) {
            hash = RollingHash.next(
                    hash, i + 1, EntryKind.COMMAND.code(), ByteBuffer.wrap(PAYLOADS.get(i)), resultOf(i + 1));
        }
        return hash;
    }

    /** Every other one is empty. */
    private static byte[] resultOf(long index) {
        return index % 2 == 0 ? new byte[0] : bytes("result " + index);
    }
}
