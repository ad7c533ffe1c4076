package io.balsa.raft.micrometer;

import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;

/** Stores each command as a row, and indexes it by its letters. */
final class Words extends TypedStateMachine<String, String, String, String> {
    private final StateTable<String, String> words = declareTable("words", Codec.utf8(), Codec.utf8());

    Words() {
        super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        var _ = words.multiIndex(
                "by-letter", (word, value) -> word.chars().mapToObj(Key::of).toList());
    }

    @Override
    protected String execute(String word) {
        words.put(word, "");
        return "";
    }

    @Override
    protected String read(String query) {
        return "";
    }
}
