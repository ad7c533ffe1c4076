package io.balsa.raft.examples.tutorial;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;

/** Keeps the size of each file. Application level 2 adds an index by extension, and a query counts the files of an extension. */
final class FileSizes extends TypedStateMachine<FileSizes.Change, Boolean, String, Long> {

    sealed interface Change {}

    record Store(String name, long size) implements Change {}

    record Move(String from, String to) implements Change {}

    record BackFill() implements Change {}

    static final Protocol<Change, Boolean, String, Long> PROTOCOL =
            JacksonCodec.protocol(Change.class, Boolean.class, String.class, Long.class);

    final StateTable<String, Long> files = declareTable("files", Codec.utf8(), Codec.int64());
    private final StateTable<String, String> byExtension = declareTable("by-extension", Codec.utf8(), Codec.utf8());
    private final StateTable<String, String> backFills =
            declareTable("back-fills", Codec.utf8(), JacksonCodec.canonical(String.class));

    FileSizes() {
        super(PROTOCOL);
    }

    @Override
    protected void check(Change change) {
        if (change instanceof BackFill) {
            ApplicationLevel.require(2);
        }
    }

    @Override
    protected Boolean execute(Change change) {
        if (change instanceof Store store) {
            add(store.name(), store.size());
        } else if (change instanceof Move move) {
            move(move.from(), move.to());
        } else {
            return backFill();
        }
        return true;
    }

    private void move(String from, String to) {
        for (var row : files.range().startingWith(from)) {
            String target = to + row.getKey().substring(from.length());
            if (files.contains(target)) {
                throw new CommandFailedException(1, target + " exists", null);
            }
            remove(row.getKey());
            add(target, row.getValue());
        }
    }

    private void add(String name, long size) {
        files.put(name, size);
        if (ApplicationLevel.current() >= 2) {
            byExtension.put(indexKey(name), "");
        }
    }

    private void remove(String name) {
        files.remove(name);
        byExtension.remove(indexKey(name));
    }

    private static String indexKey(String name) {
        return extension(name) + "/" + name;
    }

    private static String extension(String name) {
        int dot = name.lastIndexOf('.');
        return dot > name.lastIndexOf('/') ? name.substring(dot + 1) : "";
    }

    @Override
    public void levelChanged(int from, int to) {
        if (from < 2) {
            backFills.put("by-extension", "");
        }
    }

    /** Indexes the next 1,000 files, and returns whether the index is complete. */
    private boolean backFill() {
        backFills.get("by-extension").ifPresent(next -> {
            List<String> names = files.range().atLeast(next).keys().limit(1_001).toList();
            names.stream().limit(1_000).forEach(name -> byExtension.put(indexKey(name), ""));
            if (names.size() > 1_000) {
                backFills.put("by-extension", names.get(1_000));
            } else {
                backFills.remove("by-extension");
            }
        });
        return !backFills.contains("by-extension");
    }

    @Override
    protected Long read(String extension) {
        if (ApplicationLevel.current() >= 2 && !backFills.contains("by-extension")) {
            return byExtension.range().startingWith(extension + "/").keys().count();
        }
        return files.range()
                .keys()
                .filter(name -> extension(name).equals(extension))
                .count();
    }
}
