package io.balsa.raft.internal.runtime.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.session.SessionLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SnapshotContentTest: The content of a snapshot")
class SnapshotContentTest {

    private static final SnapshotContent.Captured OTHER = SnapshotContent.Captured.of(7, "sessions".getBytes(UTF_8));

    private static byte[] written(boolean deflated, List<SnapshotContent.Captured> sections, SnapshotWriter state)
            throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, deflated, sections, state);
        return out.toByteArray();
    }

    private static byte[] written(boolean deflated, String state) throws IOException {
        return written(deflated, List.of(OTHER), out -> out.write(state.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("is the library's sections and the state machine's bytes, compressed or not")
    void roundTrip(boolean deflated) throws IOException {
        String state = "the same again and again ".repeat(10_000);

        byte[] bytes = written(deflated, state);

        try (SnapshotContent.Opened opened = SnapshotContent.open(new ByteArrayInputStream(bytes))) {
            assertThat(opened.sections()).hasSize(1);
            assertThat(opened.sections().get(0).id()).isEqualTo(7);
            assertThat(opened.sections().get(0).bytes()).isEqualTo("sessions".getBytes(UTF_8));
            assertThat(new String(opened.state().readAllBytes(), UTF_8)).isEqualTo(state);
        }
        assertThat(bytes.length < state.length() / 10).isEqualTo(deflated);
    }

    @Test
    @DisplayName("matches the golden bytes, which other versions must read")
    void golden() throws IOException {
        assertThat(HexFormat.of().formatHex(written(false, "state")))
                .isEqualTo("424c53530100" + "0007" + "00000008" + "73657373696f6e73" + "0000" + "7374617465");
    }

    @Test
    @DisplayName("is complete even if the state machine closes the output stream")
    void closedByTheApplication() throws IOException {
        byte[] bytes = written(true, List.of(), out -> {
            out.write(42);
            out.close();
        });

        try (SnapshotContent.Opened opened = SnapshotContent.open(new ByteArrayInputStream(bytes))) {
            assertThat(opened.state().readAllBytes()).containsExactly(42);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "424c5353", "424c53530200", "424c53530102", "00000000010000", "424c53530100000700000008"})
    @DisplayName("is refused if it is truncated, of another version, or not a snapshot")
    void refused(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertThatThrownBy(() -> SnapshotContent.open(new ByteArrayInputStream(bytes)))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SnapshotContent.MAX_SECTION_BYTES_IN_ALL / SnapshotContent.MAX_SECTIONS + 1})
    @DisplayName("is refused if its sections inflate beyond the limit of their number or total size")
    void inflatesTooFar(int length) throws IOException {
        int count = SnapshotContent.MAX_SECTIONS + (length == 0 ? 1 : 0);
        byte[] bytes =
                written(true, Collections.nCopies(count, SnapshotContent.Captured.of(2, new byte[length])), out -> {});

        assertThatThrownBy(() -> SnapshotContent.open(new ByteArrayInputStream(bytes)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("exceeds the limit");
    }

    @Test
    @DisplayName("has space for the largest sections that a node writes")
    void largestSections() {
        SessionLimits limits = SessionLimits.STANDARD;
        long recordBytes = 64; // more than a session, a result's header or an enrolled member takes
        int records = limits.maxSessions() + limits.maxUnacknowledgedInAll() + Membership.MAX_MEMBERS;

        long bytes = recordBytes * records + limits.maxResultBytesInAll() + (long) Long.BYTES * HashSpan.MAX_COUNT;

        assertThat(bytes).isLessThan(SnapshotContent.MAX_SECTION_BYTES_IN_ALL);
    }

    @Test
    @DisplayName("cannot be written if a section differs from its declared length")
    void wrongLength() {
        SnapshotContent.Captured wrong = new SnapshotContent.Captured(7, 3, out -> out.writeInt(1));

        assertThatIllegalStateException().isThrownBy(() -> written(false, List.of(wrong), out -> {}));
    }

    @Test
    @DisplayName("is refused if it has a section that this version does not know")
    void unknownSection() {
        ReplicatedState state = new ReplicatedState(
                new Application(command -> new byte[0]),
                new ResultHashes(0, new Quarantine(1), checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);

        assertThatThrownBy(() -> state.parseSupported(List.of(new SnapshotContent.Section(9, new byte[1]))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("section 9");
        assertThatIllegalArgumentException().isThrownBy(() -> SnapshotContent.Captured.of(0, new byte[0]));
    }
}
