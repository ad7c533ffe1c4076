package io.balsa.raft.cli.store;

import io.balsa.raft.typed.Key;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The parts of a {@link Key}, in the form that {@code JacksonCodec} gives them. */
final class KeyParts {

    private static final byte FIRST_OF_DATE = 0x70;

    private KeyParts() {}

    /** Empty unless the bytes could be a key's. Those of another codec can look like one by chance. */
    static Optional<List<@Nullable Object>> of(byte[] bytes) {
        if (bytes.length == 0 || (bytes[0] >= 0 && bytes[0] != FIRST_OF_DATE)) {
            return Optional.empty(); // spares most other keys the exception
        }
        try {
            return Optional.of(Key.codec().decode(bytes).parts().stream()
                    .<@Nullable Object>map(KeyParts::printed)
                    .toList());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static @Nullable Object printed(@Nullable Object part) {
        return switch (part) {
            case byte[] bytes -> Map.of("base64", Base64.getEncoder().encodeToString(bytes));
            case UUID id -> Map.of("uuid", id.toString());
            case LocalDate date -> Map.of("date", date.toString());
            case Instant time -> Map.of("instant", time.toString());
            case null, default -> part;
        };
    }
}
