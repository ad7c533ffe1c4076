package io.balsa.raft.runtime.feature.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.identity.History;
import io.balsa.raft.message.TermStarts;
import io.balsa.raft.runtime.snapshot.SnapshotContent;
import io.balsa.raft.runtime.state.GroupState;
import io.balsa.raft.runtime.state.ReplicatedState;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.witness.WitnessStores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Also pins what a witness stores: its store id and its marker. */
class MarkerSinkTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "local:1")));
    private static final LogPosition LAST = new LogPosition(90, 4);
    private static final GroupState GROUP = new GroupState(
            new Levels(6, 2), new History(0x1122334455667789L, false, List.of()), false, Collections.emptySortedMap());
    private static final TermStarts TERMS =
            TermStarts.NONE.with(new LogPosition(2, 1)).with(new LogPosition(70, 4));

    @AutoClose
    private final MemoryStorage storage = new MemoryStorage();

    @BeforeEach
    void open() {
        storage.open(new NodeIdentity("test", NodeId.of(1), WitnessStores.ofWitness(7)), MEMBERS);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "false, 4096", "true, 1", "true, 4096"})
    void theStartOfASnapshotBecomesTheGoldenMarker(boolean deflated, int chunkBytes) throws IOException {
        byte[] snapshot = snapshot(deflated);
        SnapshotSink sink = sinkFor(snapshot);

        int sent = 0;
        for (; sink.position() < snapshot.length; sent += chunkBytes) {
            sink.write(ByteBuffer.wrap(snapshot, sent, chunkBytes));
        }
        SnapshotInfo marker = sink.commit();

        assertThat(sent).isLessThan(snapshot.length / 10);
        assertThat(marker.last()).isEqualTo(LAST);
        try (SnapshotSource source = storage.openSnapshot(LAST).orElseThrow()) {
            ByteBuffer stored = ByteBuffer.allocate((int) marker.sizeBytes());
            assertThat(source.read(0, stored)).isEqualTo(stored.capacity());
            assertThat(HexFormat.of().formatHex(stored.array())).isEqualTo(goldenMarker());
        }
    }

    @Test
    void theGoldenMarkerOpensWhole() throws IOException {
        try (SnapshotContent.Opened content =
                SnapshotContent.open(new ByteArrayInputStream(HexFormat.of().parseHex(goldenMarker())))) {
            ReplicatedState.Sections sections = ReplicatedState.parse(content.sections());

            assertThat(sections.isMarker()).isTrue();
            assertThat(sections.group()).isEqualTo(GROUP);
            assertThat(sections.terms()).isEqualTo(TERMS);
        }
    }

    @Test
    void aMalformedOrTruncatedStartIsRefused() throws IOException {
        byte[] malformed = snapshot(false);
        malformed[0]++;
        byte[] truncated = Arrays.copyOf(snapshot(false), 20);

        assertThatThrownBy(() -> sinkFor(malformed).write(ByteBuffer.wrap(malformed, 0, 100)))
                .isInstanceOf(DamagedSnapshotException.class);
        assertThatThrownBy(() -> sinkFor(truncated).write(ByteBuffer.wrap(truncated)))
                .isInstanceOf(DamagedSnapshotException.class);
    }

    @Test
    void onlyAWitnessGetsAStoreIdWithTheTag() {
        long tagged = 0x5749544E_01234567L;

        assertThat(WitnessStores.ofWitness(0x01234567_89abcdefL)).isEqualTo(tagged);
        assertThat(new Member(NodeId.of(1), "local:1", 0, tagged).witness()).isTrue();
        assertThat(WitnessStores.isWitness(WitnessStores.ofFullReplica(tagged))).isFalse();
        assertThat(WitnessStores.ofFullReplica(42)).isEqualTo(42);
    }

    private SnapshotSink sinkFor(byte[] snapshot) {
        return MarkerSink.before(storage).receiveSnapshot(new SnapshotInfo(LAST, 0, MEMBERS, snapshot.length, 0));
    }

    private static byte[] snapshot(boolean deflated) throws IOException {
        byte[] state = new byte[1 << 20];
        new Random(1).nextBytes(state);
        List<SnapshotContent.Captured> sections = List.of(
                SnapshotContent.Captured.of(2, new byte[300]),
                SnapshotContent.Captured.of(3, GROUP.encode()),
                SnapshotContent.Captured.of(6, TERMS.encode()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, deflated, sections, stream -> stream.write(state));
        return out.toByteArray();
    }

    private static String goldenMarker() throws IOException {
        try (InputStream in = MarkerSinkTest.class.getResourceAsStream("/witness/marker-1.hex")) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
    }
}
