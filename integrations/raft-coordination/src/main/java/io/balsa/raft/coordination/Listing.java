package io.balsa.raft.coordination;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** An answer of keys, or of a lock's holder: a status, then a name, a value and a number for each. */
final class Listing {

    private Listing() {}

    static byte[] encode(List<KeyValue> entries) {
        Encoder out = new Encoder().tag(Status.OK.code());
        for (KeyValue entry : entries) {
            out.text(entry.key()).text(entry.value()).number(entry.revision());
        }
        return out.bytes();
    }

    static byte[] tooLarge() {
        return new Encoder().tag(Status.ANSWER_TOO_LARGE.code()).bytes();
    }

    static List<KeyValue> decode(byte[] answer) {
        ByteBuffer in = ByteBuffer.wrap(answer);
        List<KeyValue> entries = new ArrayList<>();
        try {
            Status status = Status.of(in.get());
            if (status != Status.OK) {
                throw status.failure();
            }
            while (in.hasRemaining()) {
                entries.add(new KeyValue(Text.KEY.read(in), Text.VALUE.read(in), in.getLong()));
            }
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw Reply.foreign(e);
        }
        return Collections.unmodifiableList(entries);
    }
}
