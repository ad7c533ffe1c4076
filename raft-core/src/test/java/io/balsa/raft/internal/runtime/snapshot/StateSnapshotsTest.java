package io.balsa.raft.internal.runtime.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateSnapshotsTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "local:1")));
    private static final LogPosition LAST = new LogPosition(1, 1);

    private final Machine machine = new Machine();

    private static final class Machine implements FileSnapshots {
        boolean enabled = true;
        String restored = "";

        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public boolean capturesFiles() {
            return enabled;
        }

        @Override
        public FileCapture capture() {
            return () -> List.of(file("skip"), file("read"));
        }

        @Override
        public void restore(SnapshotFiles files) throws IOException {
            restored = new String(files.open("read").readAllBytes(), UTF_8);
            assertThatThrownBy(() -> files.open("skip")).hasMessageContaining("in the order of names()");
        }

        @Override
        public void restore(InputStream in) throws IOException {
            restored = "stream " + in.read();
        }
    }

    private static SnapshotFile file(String name) {
        return SnapshotFile.copied(name, () -> new ByteArrayInputStream(name.getBytes(UTF_8)));
    }

    private static byte[] fileSet(FileCapture capture) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        FileCapture all = () -> SnapshotContent.files(List.of(), capture, () -> {});
        all.writeTo(out);
        return out.toByteArray();
    }

    private static void restore(StateMachine target, byte[] bytes) throws IOException {
        try (MemoryStorage storage = new MemoryStorage()) {
            storage.open(new NodeIdentity("c", NodeId.of(1), 1), MEMBERS);
            SnapshotSink sink = storage.beginSnapshot(LAST, 0, MEMBERS);
            sink.write(ByteBuffer.wrap(bytes));
            SnapshotSource source = storage.openSnapshot(sink.commit().last()).orElseThrow();
            try (SnapshotContent.Opened content = SnapshotContent.open(new SnapshotStreams.Input(source))) {
                new Application(target).restore(ValueFormat.STABLE, 1, content, source, () -> {}, () -> {});
            }
        }
    }

    @Test
    void aFileSetNeedsTheLevelAndTheApplicationsConsent() {
        assertThat(captureAt(2)).isInstanceOf(FileSet.class);
        assertThat(captureAt(1)).isNotInstanceOf(FileSet.class);
        machine.enabled = false;
        assertThat(captureAt(2)).isNotInstanceOf(FileSet.class);
    }

    private SnapshotWriter captureAt(int libraryLevel) {
        Application application = new Application(machine);
        application.setState(ValueFormat.at(libraryLevel), 1, /* isForked= */ false);
        return application.capture(/* isShared= */ false).orElseThrow();
    }

    @Test
    void aStreamSnapshotGoesToTheMethodForItsFormat() throws IOException {
        ByteArrayOutputStream files = new ByteArrayOutputStream();
        SnapshotContent.write(files, true, List.of(), machine.snapshot().orElseThrow());
        ByteArrayOutputStream older = new ByteArrayOutputStream();
        SnapshotContent.write(older, false, List.of(), out -> out.write(7));

        restore(machine, files.toByteArray());
        assertThat(machine.restored).isEqualTo("read");
        restore(machine, older.toByteArray());
        assertThat(machine.restored).isEqualTo("stream 7");
    }

    @Test
    void aMachineWithoutFileSupportRefusesAFileSet() {
        assertThatThrownBy(() -> restore(Command::data, fileSet(machine.capture())))
                .hasMessageContaining("FileSnapshots");
    }

    @Test
    void aCorruptFileIsNotRestored() throws IOException {
        byte[] bytes = fileSet(machine.capture());
        bytes[bytes.length - 1]++;

        assertThatThrownBy(() -> restore(machine, bytes)).hasMessageContaining("read is corrupt");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", ".", "..", "../a", "/a", "a/b", "a\\b", "c:a", "a\0b", "a\n", "a.", "a ", "NUL", "com1.db", "é"
            })
    void anUnsafeNameIsRefusedFromTheApplicationAndFromAPeer(String name) {
        byte[] encoded = name.getBytes(UTF_8);
        ByteBuffer manifest = ByteBuffer.allocate(57 + encoded.length);
        manifest.put("BLSFSET1".getBytes(UTF_8)).putInt(manifest.capacity());
        manifest.put((byte) encoded.length).put(encoded).putLong(0).put(new byte[32]);
        CRC32C crc = new CRC32C();
        crc.update(manifest.array(), 0, manifest.position());
        manifest.putInt((int) crc.getValue());

        assertThatIOException()
                .isThrownBy(() -> fileSet(() -> List.of(file(name))))
                .withMessageContaining("invalid snapshot file name");
        assertThatIOException()
                .isThrownBy(() -> restore(machine, manifest.array()))
                .withMessageContaining("invalid snapshot file name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "A", "balsa-library"})
    void aRepeatedNameIsRefused(String name) {
        assertThatThrownBy(() -> fileSet(() -> List.of(file("a"), file(name)))).hasMessageContaining("two files named");
    }

    @Test
    void aSlowCaptureCanBeCancelled() {
        FileCapture slow = new FileCapture() {
            @Override
            public List<SnapshotFile> files() {
                return List.of();
            }

            @Override
            public List<SnapshotFile> files(SnapshotFile.Progress progress) throws IOException {
                progress.step();
                return files();
            }
        };
        SnapshotFile.Progress closing = () -> {
            throw new IOException("closing");
        };

        assertThatThrownBy(() -> SnapshotContent.files(List.of(), slow, closing))
                .hasMessage("closing");
    }

    @Test
    void aFileThatChangesFailsTheSnapshot() {
        byte[] reads = {0};
        SnapshotFile changing = SnapshotFile.copied("a", () -> new ByteArrayInputStream(new byte[] {reads[0]++}));

        assertThatThrownBy(() -> fileSet(() -> List.of(changing))).hasMessageContaining("a changed");
    }
}
