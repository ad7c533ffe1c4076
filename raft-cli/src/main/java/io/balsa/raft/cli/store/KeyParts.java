package io.balsa.raft.cli.store;

import io.balsa.raft.typed.Key;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The parts of a {@link Key}, in the form that {@code JacksonCodec} gives them. */
final class KeyParts {

    private KeyParts() {}

    /** Empty unless the bytes could be a key's. Those of another codec can look like one by chance. */
    static Optional<List<@Nullable Object>> of(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] >= 0) {
            return Optional.empty(); // spares most other keys the exception
        }
        try {
            return Optional.of(Key.codec().decode(bytes).parts().stream()
                    .<@Nullable Object>map(KeyParts::printed)
                    .toList());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static @Nullable Object printed(@Nullable Object part) {
        if (part instanceof byte[] bytes) {
            return Map.of("base64", Base64.getEncoder().encodeToString(bytes));
        } else if (part instanceof UUID id) {
            return Map.of("uuid", id.toString());
        }
        return part instanceof Instant time ? Map.of("instant", time.toString()) : part;
    }
}
