package io.balsa.raft.typed;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An immutable key of one or more parts, for a {@link TableIndex} or a table. Keys sort part by part, and any two can be compared.
 *
 * <p>A part is a string, a whole number, a boolean, an enum, a {@code UUID}, an {@code Instant}, a byte array or, from
 * library level 8, a {@code LocalDate}. An {@code int} equals the
 * same {@code long}, and an enum is its name, so reordering its constants changes no key. A {@code UUID} sorts as its text does, and bytes
 * are unsigned. An {@code Optional} stands for its content, and a key for its parts. Null and an empty {@code Optional} are <em>absent</em>
 * parts, which sort last.
 */
@SuppressWarnings("exports") // applications need not read the annotations
public final class Key implements Comparable<Key> {

    private static final Codec<Key> CODEC =
            new FunctionCodec<>(key -> key.bytes.clone(), Key::decode, /* isCanonical= */ true);

    final byte[] bytes;

    /** Also for the bound of a range, whose bytes need not be whole parts. */
    Key(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * The key with these parts, which are copied.
     *
     * @throws IllegalArgumentException if a part has another type
     */
    public static Key of(@Nullable Object first, @Nullable Object @Nullable ... rest) {
        KeyFormat out = new KeyFormat().add(first);
        if (rest == null) {
            return new Key(out.add(null).toBytes()); // Java passes a literal null as the array
        }
        for (Object part : rest) {
            out.add(part);
        }
        return new Key(out.toBytes());
    }

    /** The codec for a table with such keys, which can then be read {@linkplain StateTable#with by their first parts}. */
    public static Codec<Key> codec() {
        return CODEC;
    }

    private static Key decode(byte[] bytes) {
        KeyFormat again = new KeyFormat();
        KeyFormat.parts(bytes).forEach(again::add);
        Key key = new Key(again.toBytes());
        if (bytes.length == 0 || !Arrays.equals(key.bytes, bytes)) {
            throw new IllegalArgumentException("the bytes are not a key");
        }
        return key;
    }

    /**
     * The string or the enum's name at this position, counted from 0.
     *
     * @throws IllegalArgumentException if the key has no such part there
     */
    public String text(int position) {
        return part(position, String.class, "text");
    }

    /**
     * The whole number at this position, counted from 0.
     *
     * @throws IllegalArgumentException if the key has no such part there
     */
    public long number(int position) {
        return part(position, Long.class, "number");
    }

    private <T> T part(int position, Class<T> type, String kind) {
        List<@Nullable Object> parts = parts();
        if (position < 0 || position >= parts.size() || !type.isInstance(parts.get(position))) {
            throw new IllegalArgumentException(
                    "key " + RowCodec.shown(this) + " has no " + kind + " at position " + position);
        }
        return type.cast(Objects.requireNonNull(parts.get(position)));
    }

    /** Copies of the parts. Each number is a {@code Long}, an enum is its name, and an absent part is null. */
    public List<@Nullable Object> parts() {
        return KeyFormat.parts(bytes);
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** The parts in parentheses, with bytes in hexadecimal. */
    @Override
    public String toString() {
        return parts().stream()
                .map(part -> part instanceof byte[] array ? HexFormat.of().formatHex(array) : String.valueOf(part))
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
