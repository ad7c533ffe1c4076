package io.balsa.raft.examples.kvstore.state;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** A state machine to which a test applies commands with chosen timestamps. */
final class Replica {

    final KvStateMachine machine = new KvStateMachine();
    private long index;

    KvResult apply(KvCommand command) {
        index++;
        EntryRun run = EntryRun.of(index, 1, EntryKind.COMMAND, List.of(KvCodec.encode(command)));
        return KvCodec.decodeResult(machine.apply(new Command(run, index)));
    }

    KvResult applyAt(long millis, KvCommand command) {
        return apply(new KvCommand.Stamped(millis, command));
    }

    /** Advances the log time, as the leader does when a key is due to expire. */
    void tickAt(long millis) {
        applyAt(millis, new KvCommand.Tick());
    }

    byte[] snapshot() throws IOException {
        try (SnapshotWriter writer = machine.snapshot().orElseThrow()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            writer.writeTo(out);
            return out.toByteArray();
        }
    }

    static Replica restoredFrom(byte[] snapshot) throws IOException {
        Replica replica = new Replica();
        replica.machine.restore(new ByteArrayInputStream(snapshot));
        return replica;
    }
}
