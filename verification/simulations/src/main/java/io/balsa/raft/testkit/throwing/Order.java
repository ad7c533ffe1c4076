package io.balsa.raft.testkit.throwing;

import io.balsa.raft.typed.Codec;
import java.util.List;

/** A client's command. Only a session's retries share an id. */
record Order(long id, Kind kind) {

    enum Kind {
        PLAIN,
        ODD,
        TIMER,
        ODD_TIMER
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    static Order of(long code) {
        return new Order(code / KINDS.size(), KINDS.get((int) (code % KINDS.size())));
    }

    byte[] encode() {
        return Codec.int64().encode(id * KINDS.size() + KINDS.indexOf(kind));
    }
}
