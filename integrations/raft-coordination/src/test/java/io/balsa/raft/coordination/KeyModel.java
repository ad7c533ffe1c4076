package io.balsa.raft.coordination;

import io.balsa.raft.testkit.linearizability.Model;
import java.util.Optional;

/**
 * The sequential specification of a key without a lease. Each write has its own value, so a value stands for its revision. The empty
 * string stands for an absent key.
 */
final class KeyModel implements Model<String, KeyModel.Call, String> {

    enum Kind {
        GET,
        PUT,
        DELETE,
        COMPARE_AND_WRITE
    }

    /** A request. Its output is the value read, whether a write matched, or "true" for a put. */
    record Call(Kind kind, String key, String expected, String value) {}

    @Override
    public String initial() {
        return "";
    }

    @Override
    public Optional<String> step(String state, Call call, String output) {
        String right = switch (call.kind()) {
            case GET -> state;
            case PUT -> "true";
            case DELETE -> String.valueOf(!state.isEmpty());
            case COMPARE_AND_WRITE -> String.valueOf(state.equals(call.expected()));
        };
        return output.equals(right) ? Optional.of(effect(state, call)) : Optional.empty();
    }

    @Override
    public String effect(String state, Call call) {
        return switch (call.kind()) {
            case GET -> state;
            case PUT, DELETE -> call.value();
            case COMPARE_AND_WRITE -> state.equals(call.expected()) ? call.value() : state;
        };
    }

    @Override
    public boolean isRead(Call call, String output) {
        return call.kind() == Kind.GET || output.equals("false");
    }

    @Override
    public String partition(Call call) {
        return call.key();
    }
}
