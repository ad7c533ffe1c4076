package io.balsa.raft.compatibility.archive;

import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.examples.kvstore.state.KvEntry;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import java.util.ArrayList;
import java.util.List;

/** The state machine of {@code kvstore.jar}, whose rounds {@link KvstoreWriter} sends over HTTP. */
final class Kvstore implements Application {

    /** The key that the sequel increments by 1. */
    static final String COUNTER = "snapshot-counter";

    private final KvStateMachine store = new KvStateMachine();

    static String line(String key, byte[] value, boolean expires) {
        return Texts.shown(Texts.bytes(key)) + " = " + Texts.shown(value) + (expires ? ", expires" : "");
    }

    @Override
    public StateMachine machine() {
        return store;
    }

    @Override
    public List<byte[]> round(long number) {
        throw new UnsupportedOperationException("the released kvstore.jar encodes the commands");
    }

    @Override
    public List<byte[]> sequel() {
        return List.of(KvCodec.encode(new KvCommand.Increment(COUNTER, 1)));
    }

    @Override
    public List<String> state() {
        List<String> lines = new ArrayList<>();
        store.from("").forEachRemaining(row -> {
            KvEntry entry = row.getValue();
            lines.add(line(row.getKey(), entry.value().toArray(), entry.expiresAt() != KvEntry.NEVER));
        });
        return lines;
    }
}
