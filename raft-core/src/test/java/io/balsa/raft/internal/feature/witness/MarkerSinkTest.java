package io.balsa.raft.internal.feature.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.FileCapture;
import io.balsa.raft.Levels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent.Captured;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.shared.support.WitnessStores;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Also pins what a witness stores: its store id and its marker. */
class MarkerSinkTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "local:1")));
    private static final LogPosition LAST = new LogPosition(90, 4);
    private static final GroupState GROUP = new GroupState(
            new Levels(6, 2), new History(0x1122334455667789L, false, List.of()), false, Collections.emptySortedMap());
    private static final TermStarts TERMS =
            TermStarts.NONE.with(new LogPosition(2, 1)).with(new LogPosition(70, 4));

    enum Form {
        PLAIN,
        DEFLATED,
        FILE_SET
    }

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
        assertIsGolden(marker);
    }

    /** At library level 1, the group state follows the sessions in their section. */
    @ParameterizedTest
    @CsvSource({"PLAIN, 1", "PLAIN, 4099", "DEFLATED, 1", "DEFLATED, 4099", "FILE_SET, 1", "FILE_SET, 4099"})
    @Tag("long")
    void theGroupStateIsFoundBehindTheSessions(Form form, int chunkBytes) throws IOException {
        byte[] snapshot = snapshot(form, sessionsThenGroup(3, 1_000));

        assertIsGolden(receive(snapshot, chunkBytes));
    }

    @ParameterizedTest
    @EnumSource(Form.class)
    @Tag("long")
    void eightMebibytesOfSessionsAreNotBuffered(Form form) throws IOException {
        byte[] snapshot = snapshot(form, sessionsThenGroup(80, 100_000));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] small = snapshot(form, sessionsThenGroup(1, 1));
        send(small, sinkFor(small), 1 << 18); // loads the classes
        SnapshotSink sink = sinkFor(snapshot);

        long before = threads.getCurrentThreadAllocatedBytes();
        send(snapshot, sink, 1 << 18);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(allocated).isLessThan(1 << 20);
        assertIsGolden(sink.commit());
    }

    @Test
    void sessionsThatExceedTheirSectionAndUnknownSectionsAreRefused() throws IOException {
        byte[] sessions = sessions(2, 10);
        byte[] cut = snapshot(Form.PLAIN, List.of(Captured.of(1, Arrays.copyOf(sessions, sessions.length - 1))));
        byte[] unknown = snapshot(Form.DEFLATED, List.of(Captured.of(99, new byte[1])));

        assertThatThrownBy(() -> receive(cut, 100))
                .isInstanceOf(DamagedSnapshotException.class)
                .hasMessageContaining("beyond their section");
        assertThatThrownBy(() -> receive(unknown, 100))
                .isInstanceOf(DamagedSnapshotException.class)
                .hasMessageContaining("section 99");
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

    private SnapshotInfo receive(byte[] snapshot, int chunkBytes) {
        try (SnapshotSink sink = sinkFor(snapshot)) {
            send(snapshot, sink, chunkBytes);
            return sink.commit();
        }
    }

    private static void send(byte[] snapshot, SnapshotSink sink, int chunkBytes) {
        while (sink.position() < snapshot.length) {
            int at = (int) sink.position();
            sink.write(ByteBuffer.wrap(snapshot, at, Math.min(chunkBytes, snapshot.length - at)));
        }
    }

    private void assertIsGolden(SnapshotInfo marker) throws IOException {
        try (SnapshotSource source = storage.openSnapshot(LAST).orElseThrow()) {
            ByteBuffer stored = ByteBuffer.allocate((int) marker.sizeBytes());
            assertThat(source.read(0, stored)).isEqualTo(stored.capacity());
            assertThat(HexFormat.of().formatHex(stored.array())).isEqualTo(goldenMarker());
        }
    }

    private static byte[] snapshot(boolean deflated) throws IOException {
        return snapshot(
                deflated ? Form.DEFLATED : Form.PLAIN,
                List.of(Captured.of(2, new byte[300]), Captured.of(3, GROUP.encode()), Captured.of(6, TERMS.encode())));
    }

    private static byte[] snapshot(Form form, List<Captured> sections) throws IOException {
        byte[] state = new byte[1 << 20];
        new Random(1).nextBytes(state);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (form == Form.FILE_SET) {
            FileCapture own = () -> List.of(SnapshotFile.copied("state", () -> new ByteArrayInputStream(state)));
            FileCapture all = () -> SnapshotContent.files(sections, own, () -> {});
            all.writeTo(out);
        } else {
            SnapshotContent.write(out, form == Form.DEFLATED, sections, stream -> stream.write(state));
        }
        return out.toByteArray();
    }

    private static List<Captured> sessionsThenGroup(int count, int resultBytes) throws IOException {
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        section.writeBytes(sessions(count, resultBytes));
        section.writeBytes(GROUP.encode());
        List<Captured> sections = List.of(Captured.of(1, section.toByteArray()), Captured.of(6, TERMS.encode()));
        assertThat(ReplicatedState.parse(List.of(new SnapshotContent.Section(1, section.toByteArray())))
                        .group())
                .as("what a full replica reads")
                .isEqualTo(GROUP);
        return sections;
    }

    /** Each session has a dropped result, a failure and a kept result. */
    private static byte[] sessions(int count, int resultBytes) {
        ByteBuffer out = ByteBuffer.allocate(5 + count * (4 * 36 + resultBytes));
        out.put((byte) 1).putInt(count);
        byte[] result = new byte[resultBytes];
        Random random = new Random(2);
        for (long id = 10; id <= 10L * count; id += 10) {
            out.putLong(id).putLong(1_000).putLong(id + 3).putLong(0).putInt(3);
            out.putLong(1).putLong(id + 1).putLong(1).putLong(7).putInt(-1);
            out.putLong(2).putLong(id + 2).putLong(1).putLong(7).putInt(0x8000_0005);
            random.nextBytes(result);
            out.putLong(3)
                    .putLong(id + 3)
                    .putLong(1)
                    .putLong(7)
                    .putInt(resultBytes)
                    .put(result);
        }
        return out.array();
    }

    private static String goldenMarker() throws IOException {
        try (InputStream in = MarkerSinkTest.class.getResourceAsStream("/witness/marker-1.hex")) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
    }
}
