package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/** Rows in RocksDB. {@code open N} adds a row, and {@code fail N} replaces that row and then fails. Both count themselves. */
final class FailingRocks implements Application, RocksCommands {

    private final RocksStateMachine database;

    FailingRocks(Path directory) {
        database = new RocksStateMachine(directory, this);
    }

    @Override
    public StateMachine machine() {
        return database;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands("open " + number, "fail " + number);
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("open sequel");
    }

    @Override
    public List<String> state() {
        return database.query(view -> {
            List<String> rows = new ArrayList<>();
            view.scan(new byte[0], (key, value) -> rows.add(Texts.text(key) + " = " + Texts.text(value)));
            return rows;
        });
    }

    @Override
    public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        String text = Texts.text(command.data());
        byte[] count = Texts.bytes(RocksValues.count(batch, "count") + 1);
        batch.put(Texts.bytes("count"), count);
        batch.put(command.data(), count);
        if (text.startsWith("fail")) {
            batch.delete(Texts.bytes(text.replace("fail", "open")));
            throw new CommandFailedException(7, "this command fails after its writes", null);
        }
        return count;
    }
}
