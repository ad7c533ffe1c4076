package io.balsa.raft.examples.tutorial;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;

/** Keeps the size of each file. A query counts the files of a directory. */
final class FileSizes extends TypedStateMachine<FileSizes.Change, Boolean, String, Long> {

    sealed interface Change {}

    record Store(String name, long size) implements Change {}

    record Move(String from, String to) implements Change {}

    static final Protocol<Change, Boolean, String, Long> PROTOCOL =
            JacksonCodec.protocol(Change.class, Boolean.class, String.class, Long.class);

    final StateTable<String, Long> files = declareTable("files", Codec.utf8(), Codec.int64());

    FileSizes() {
        super(PROTOCOL);
    }

    @Override
    protected Boolean execute(Change change) {
        if (change instanceof Store store) {
            files.put(store.name(), store.size());
        } else if (change instanceof Move move) {
            move(move.from(), move.to());
        }
        return true;
    }

    private void move(String from, String to) {
        for (var row : files.range().startingWith(from)) {
            String target = to + row.getKey().substring(from.length());
            if (files.contains(target)) {
                throw new CommandFailedException(1, target + " exists", null);
            }
            files.remove(row.getKey());
            files.put(target, row.getValue());
        }
    }

    @Override
    protected Long read(String directory) {
        return files.range().startingWith(directory).keys().count();
    }
}
