package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("KvStateMachineTest: The key-value state machine")
class KvStateMachineTest {

    private static final Optional<Bytes> ABSENT = Optional.empty();

    private final KvStateMachine machine = new KvStateMachine();
    private long index;

    @Test
    @DisplayName("stores the latest value of a key")
    void puts() {
        apply(new KvCommand.Put("k", Bytes.utf8("1")));

        KvResult result = apply(new KvCommand.Put("k", Bytes.utf8("2")));

        assertThat(result).isEqualTo(KvResult.of(Status.DONE));
        assertThat(machine.value("k")).contains(Bytes.utf8("2"));
    }

    @Test
    @DisplayName("returns a key's value at the position of a get in the log")
    void gets() {
        apply(new KvCommand.Put("k", Bytes.utf8("1")));

        assertThat(apply(new KvCommand.Get("k"))).isEqualTo(KvResult.of(Status.DONE, Bytes.utf8("1")));
        assertThat(apply(new KvCommand.Get("other"))).isEqualTo(KvResult.of(Status.ABSENT));
    }

    @Test
    @DisplayName("reports whether a deleted key existed")
    void deletes() {
        apply(new KvCommand.Put("k", Bytes.utf8("1")));

        assertThat(apply(new KvCommand.Delete("k"))).isEqualTo(KvResult.of(Status.DONE));
        assertThat(apply(new KvCommand.Delete("k"))).isEqualTo(KvResult.of(Status.ABSENT));
        assertThat(machine.value("k")).isEmpty();
    }

    @Test
    @DisplayName("sets a key when compare-and-set matches, and can expect or set an absent key")
    void comparesAndSets() {
        assertThat(cas(ABSENT, text("1"))).isEqualTo(KvResult.of(Status.DONE));
        assertThat(cas(text("1"), text("2"))).isEqualTo(KvResult.of(Status.DONE));
        assertThat(machine.value("k")).isEqualTo(text("2"));
        assertThat(cas(text("2"), ABSENT)).isEqualTo(KvResult.of(Status.DONE));
        assertThat(machine.value("k")).isEmpty();
    }

    @Test
    @DisplayName("changes nothing on a mismatch, and returns the actual value")
    void returnsTheActualValueOnAMismatch() {
        assertThat(cas(text("1"), text("2"))).isEqualTo(KvResult.of(Status.MISMATCH));
        apply(new KvCommand.Put("k", Bytes.utf8("")));

        assertThat(cas(ABSENT, text("2"))).isEqualTo(KvResult.of(Status.MISMATCH, Bytes.utf8("")));
        assertThat(machine.value("k")).isEqualTo(text(""));
    }

    @Test
    @DisplayName("remembers the announced client addresses")
    void remembersClientAddresses() {
        apply(new KvCommand.Announce(2, "http://old:1"));

        apply(new KvCommand.Announce(2, "http://new:1"));

        assertThat(machine.clientAddress(2)).contains("http://new:1");
        assertThat(machine.clientAddress(1)).isEmpty();
    }

    @Test
    @DisplayName("returns an error result for an invalid command instead of stopping the node")
    void refusesInvalidCommands() {
        KvResult empty = apply(new byte[0]);
        KvResult future = apply(new byte[] {9, 1, 2, 3});

        assertThat(empty.status()).isEqualTo(Status.INVALID);
        assertThat(future.value().flatMap(Bytes::asText)).contains("version 9 is not known here, only 1");
    }

    private KvResult cas(Optional<Bytes> expect, Optional<Bytes> value) {
        return apply(new KvCommand.CompareAndSet("k", expect, value));
    }

    private static Optional<Bytes> text(String text) {
        return Optional.of(Bytes.utf8(text));
    }

    private KvResult apply(KvCommand command) {
        return apply(KvCodec.encode(command));
    }

    private KvResult apply(byte[] command) {
        index++;
        EntryRun run = EntryRun.of(index, 1, EntryKind.COMMAND, List.of(command));
        return KvCodec.decodeResult(machine.apply(new Command(run, index)));
    }
}
