package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("KvSnapshotTest: A snapshot of the key-value store")
class KvSnapshotTest {

    private final KvStateMachine machine = new KvStateMachine();

    @Test
    @DisplayName("holds the keys, values and client addresses, and replaces the existing state on restore")
    void roundTrip() throws IOException {
        apply(machine, new KvCommand.Put("a/ä", Bytes.copyOf(new byte[] {0, -1})));
        apply(machine, new KvCommand.Put("empty", Bytes.utf8("")));
        apply(machine, new KvCommand.Announce(2, "http://b:2"));
        KvStateMachine other = new KvStateMachine();
        apply(other, new KvCommand.Put("old", Bytes.utf8("1")));
        apply(other, new KvCommand.Announce(1, "http://a:1"));

        other.restore(new ByteArrayInputStream(snapshotOf(machine)));

        assertThat(other.value("a/ä")).contains(Bytes.copyOf(new byte[] {0, -1}));
        assertThat(other.value("empty")).contains(Bytes.utf8(""));
        assertThat(other.value("old")).isEmpty();
        assertThat(other.clientAddress(2)).contains("http://b:2");
        assertThat(other.clientAddress(1)).isEmpty();
    }

    @Test
    @DisplayName("may overlap the contents that verify compares, and each keeps its own moment")
    void overlapsContents() throws IOException {
        apply(machine, new KvCommand.Put("k", Bytes.utf8("before")));
        byte[] before = snapshotOf(machine);
        ByteArrayOutputStream compared = new ByteArrayOutputStream();
        KvStateMachine other = new KvStateMachine();

        try (StateContents contents = machine.captureContents().orElseThrow()) {
            apply(machine, new KvCommand.Put("k", Bytes.utf8("after")));
            other.restore(new ByteArrayInputStream(snapshotOf(machine)));
            apply(machine, new KvCommand.Put("later", Bytes.utf8("1")));
            contents.writeTo(part -> compared);
        }

        assertThat(compared.toByteArray()).isEqualTo(before);
        assertThat(other.value("k")).contains(Bytes.utf8("after"));
    }

    @Test
    @DisplayName("holds the state at its capture, not the state at the time of writing")
    void holdsTheStateAtCapture() throws Exception {
        apply(machine, new KvCommand.Put("k", Bytes.utf8("before")));
        KvStateMachine other = new KvStateMachine();
        try (SnapshotWriter writer = machine.snapshot().orElseThrow()) {
            apply(machine, new KvCommand.Put("k", Bytes.utf8("after")));
            apply(machine, new KvCommand.Put("new", Bytes.utf8("1")));
            apply(machine, new KvCommand.Announce(3, "http://c:3"));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            writer.writeTo(out);
            other.restore(new ByteArrayInputStream(out.toByteArray()));
        }

        assertThat(other.value("k")).contains(Bytes.utf8("before"));
        assertThat(other.value("new")).isEmpty();
        assertThat(other.clientAddress(3)).isEmpty();
        assertThat(machine.value("k")).contains(Bytes.utf8("after"));
    }

    @Test
    @DisplayName("has the same bytes on all servers with the same state, however they reached that state")
    void isDeterministic() throws IOException {
        Random random = new Random(42);
        List<KvCommand> commands = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            commands.add(new KvCommand.Put("key-" + i, Bytes.utf8("" + random.nextInt())));
        }
        commands.add(new KvCommand.Announce(3, "http://c:3"));
        commands.add(new KvCommand.Announce(1, "http://a:1"));
        commands.forEach(command -> apply(machine, command));
        KvStateMachine shuffled = new KvStateMachine();
        for (int i = 0; i < 10_000; i++) { // deleted keys must leave no trace
            apply(shuffled, new KvCommand.Put("gone-" + i, Bytes.utf8("")));
        }
        for (int i = 0; i < 10_000; i++) {
            apply(shuffled, new KvCommand.Delete("gone-" + i));
        }
        Collections.shuffle(commands, random);
        commands.forEach(command -> apply(shuffled, command));
        KvStateMachine restored = new KvStateMachine();
        byte[] snapshot = snapshotOf(machine);
        restored.restore(new ByteArrayInputStream(snapshot));

        assertThat(snapshotOf(shuffled)).isEqualTo(snapshot);
        assertThat(snapshotOf(restored)).isEqualTo(snapshot);
    }

    @Test
    @DisplayName("in format 1, which has no times, is still read, and its keys never expire")
    void readsTheFirstVersion() throws IOException {
        byte[] written = HexFormat.ofDelimiter(" ")
                .parseHex(
                        "01 00 00 00 01 00 00 00 00 00 00 00 02 00 0a 68 74 74 70 3a 2f 2f 62 3a 32 00 00 00 03 00 04 61"
                                + " 2f c3 a4 00 00 00 02 00 ff 00 05 65 6d 70 74 79 00 00 00 00 00 01 6e 00 00 00 02 34 31");

        machine.restore(new ByteArrayInputStream(written));

        assertThat(machine.clientAddress(2)).contains("http://b:2");
        assertThat(machine.entry("a/ä")).contains(KvEntry.lasting(Bytes.copyOf(new byte[] {0, -1})));
        assertThat(machine.entry("n")).contains(KvEntry.lasting(Bytes.utf8("41")));
        assertThat(machine.summary()).isEqualTo(new KvSummary(3, 0, 4, 0));
    }

    @Test
    @DisplayName("is refused if it is truncated, malformed or of an unknown version")
    void refusesInvalidSnapshots() throws IOException {
        apply(machine, new KvCommand.Put("k", Bytes.utf8("value")));
        apply(machine, new KvCommand.Announce(2, "http://b:2"));
        byte[] snapshot = snapshotOf(machine);

        for (int length = 0; length < snapshot.length; length++) {
            byte[] cut = Arrays.copyOf(snapshot, length);
            assertThatThrownBy(() -> new KvStateMachine().restore(new ByteArrayInputStream(cut)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("is truncated");
        }
        byte[] later = snapshot.clone();
        later[0] = 9;
        assertThatThrownBy(() -> new KvStateMachine().restore(new ByteArrayInputStream(later)))
                .hasMessageContaining("unsupported snapshot version 9");
        byte[] negative = snapshot.clone();
        negative[1] = -1;
        assertThatThrownBy(() -> new KvStateMachine().restore(new ByteArrayInputStream(negative)))
                .hasMessageContaining("addresses");
    }

    private static byte[] snapshotOf(KvStateMachine machine) throws IOException {
        try (SnapshotWriter writer = machine.snapshot().orElseThrow()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            writer.writeTo(out);
            return out.toByteArray();
        }
    }

    private static void apply(KvStateMachine machine, KvCommand command) {
        EntryRun run = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(KvCodec.encode(command)));
        assertThat(KvCodec.decodeResult(machine.apply(new Command(run, 1))).status())
                .isNotEqualTo(KvResult.Status.INVALID);
    }
}
