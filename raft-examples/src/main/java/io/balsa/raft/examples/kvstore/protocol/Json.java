package io.balsa.raft.examples.kvstore.protocol;

import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** JSON bodies of the client API. Readers throw IllegalArgumentException on invalid input. */
public final class Json {

    private Json() {}

    public static KvCommand.CompareAndSet compareAndSet(String key, JsonNode body) {
        return new KvCommand.CompareAndSet(key, textOrNull(body, "expect"), textOrNull(body, "value"));
    }

    private static Optional<Bytes> textOrNull(JsonNode body, String name) {
        JsonNode node = body.get(name);
        if (node == null || !(node.isNull() || node.isString())) {
            throw new IllegalArgumentException("the body needs '" + name + "', a string, or null for absent");
        }
        return node.isNull() ? Optional.empty() : Optional.of(Bytes.utf8(node.stringValue()));
    }

    /**
     * Adds a value to a JSON object. A value that is not UTF-8 is written in Base64, in the field {@code NAMEBase64}.
     */
    public static void putValue(Map<String, @Nullable Object> json, String name, Optional<Bytes> value) {
        if (value.isPresent() && value.get().asText().isEmpty()) {
            json.put(
                    name + "Base64",
                    Base64.getEncoder().encodeToString(value.get().toArray()));
        } else {
            json.put(name, value.flatMap(Bytes::asText).orElse(null));
        }
    }
}
