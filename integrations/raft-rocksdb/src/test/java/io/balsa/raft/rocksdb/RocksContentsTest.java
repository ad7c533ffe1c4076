package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.Command;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.StateContents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksContentsTest {

    @AutoClose
    private RocksStateMachine machine;

    @BeforeEach
    void open(@TempDir Path directory) {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            String[] words = new String(command.data(), UTF_8).split("=", -1);
            if (words.length == 1) {
                batch.delete(words[0].getBytes(UTF_8));
            } else {
                batch.put(words[0].getBytes(UTF_8), words[1].getBytes(UTF_8));
            }
            return new byte[0];
        });
        machine.open((key, value) -> {});
    }

    @Test
    void aViewHasExactlyTheCommittedKeysWhereverTheyAreStored() throws IOException {
        commit("b=old", "c=gone", "a=");
        machine.flush();
        commit("b=2", "c"); // stays in the held batch
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        try (StateContents view = machine.captureContents().orElseThrow()) {
            commit("a=later", "d=later");
            machine.flush();
            view.writeTo(part -> out);
        }

        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("0000000161" + "00000000" + "0000000162" + "0000000132");
    }

    @Test
    void aViewFailsIfItsDatabaseIsReplacedWhileItIsRead() throws IOException {
        commit("a=" + "x".repeat(1 << 17), "b=1");
        OutputStream replacing = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                machine.clear();
            }
        };

        try (StateContents view = machine.captureContents().orElseThrow()) {
            assertThatIOException()
                    .isThrownBy(() -> view.writeTo(part -> replacing))
                    .withMessageContaining("replaced");
        }
    }

    @Test
    void aViewFailsAfterItsDatabaseIsClosed() throws IOException {
        commit("a=1");

        try (StateContents view = machine.captureContents().orElseThrow()) {
            machine.close();

            assertThatIOException()
                    .isThrownBy(() -> view.writeTo(part -> OutputStream.nullOutputStream()))
                    .withMessageContaining("closed");
        }
    }

    private void commit(String... commands) {
        for (String command : commands) {
            machine.apply(new Command(1, 1, UTF_8.encode(command)));
        }
        machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[] {1})));
    }
}
