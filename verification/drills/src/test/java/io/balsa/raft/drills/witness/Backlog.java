package io.balsa.raft.drills.witness;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.StoreInspection;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The numbered commands of a long absence: a program that stores them, and a state machine that counts them without keeping them. */
final class Backlog extends Journal {

    private static final int COMMANDS_PER_SYNC = 20_000;

    private int commands;
    private long numbered;

    /**
     * Appends commands to a stopped node's store, one per run, as its last leader would have sent them. Only the syncs are fewer.
     *
     * @param args the store's directory, and the number of commands
     */
    public static void main(String[] args) {
        Path directory = Path.of(args[0]);
        long count = Long.parseLong(args[1]);
        NodeIdentity identity;
        Membership members;
        try (StoreInspection stored = StoreInspection.of(directory)) {
            identity = stored.identity();
            members = stored.initialMembership();
        }
        try (Storage storage = FileStorage.open(directory)) {
            LogPosition last = storage.open(identity, members).last();
            for (long number = 0; number < count; number++) {
                byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
                storage.append(
                        EntryRun.of(last.index() + 1 + number, last.term(), EntryKind.COMMAND, List.of(command)));
                if (number % COMMANDS_PER_SYNC == 0) {
                    storage.sync();
                }
            }
            storage.sync();
        }
    }

    @Override
    public byte[] apply(Command command) {
        byte[] data = command.data();
        if (data.length == Long.BYTES) {
            long number = ByteBuffer.wrap(data).getLong();
            if (number != numbered) {
                throw new IllegalStateException("got command " + number + " instead of " + numbered);
            }
            numbered++;
        }
        return resultOf(commands++);
    }

    /** The number of all commands, and of the numbered ones. */
    @Override
    List<Long> fingerprints() {
        return List.of((long) commands, numbered);
    }

    @Override
    public byte[] query(byte[] query) {
        return resultOf(commands);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] state = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(commands)
                .putLong(numbered)
                .array();
        return Optional.of(out -> out.write(state));
    }

    @Override
    public Optional<StateContents> captureContents() {
        return Optional.empty();
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        commands = in.readInt();
        numbered = in.readLong();
    }
}
