package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the bytes of a {@link Key}, whose unsigned order is that of its parts. Snapshots and cursors hold them, so they must never
 * change. The upper half of a part's first byte is its kind, and no part is the start of another one.
 */
final class KeyFormat {

    private static final int DATE = 0x70; // then the days since 1970 with their sign flipped
    private static final int BOOLEAN = 0x80; // plus 1 if true
    private static final int NUMBER =
            0x90; // the lower half gives the sign and the length; then that many big-endian bytes
    private static final int TEXT =
            0xa0; // then each UTF-16 unit as in UTF-8, which keeps the order of String.compareTo
    private static final int BYTES = 0xb0;
    private static final int ID = 0xc0;
    private static final int TIME = 0xd0; // then the seconds with their sign flipped, and the nanoseconds
    private static final int ABSENT = 0xe0;

    /** In the order of the kinds. */
    static final List<String> TYPE_NAMES =
            List.of("LocalDate", "Boolean", "Long", "String", "byte[]", "UUID", "Instant");

    private static final int KIND_STEP = 0x10;
    private static final int SHORTEST_NEGATIVE = NUMBER + 7;

    // Text and bytes end with a zero, so the values 0 and 1 are written as 1 and then 1 or 2.
    private static final int TERMINATOR = 0;
    private static final int ESCAPE = 1;

    /** Greater than the first byte of every part, and than every byte of a text. */
    private static final byte END = (byte) 0xff;

    private byte[] bytes = new byte[48];
    private int size;

    KeyFormat add(@Nullable Object part) {
        switch (part) {
            case String text -> addText(text);
            case Long number -> addNumber(number);
            case Integer number -> addNumber(number);
            case Short number -> addNumber(number);
            case Byte number -> addNumber(number);
            case Enum<?> constant -> addText(constant.name());
            case null -> put(ABSENT);
            case Optional<?> optional -> {
                return add(optional.orElse(null));
            }
            case Boolean flag -> put(BOOLEAN + (flag ? 1 : 0));
            case UUID id -> {
                put(ID);
                put(id.getMostSignificantBits(), Long.BYTES);
                put(id.getLeastSignificantBits(), Long.BYTES);
            }
            case Instant time -> {
                put(TIME);
                put(time.getEpochSecond() ^ Long.MIN_VALUE, Long.BYTES);
                put(time.getNano(), Integer.BYTES);
            }
            case LocalDate date
            when allowsDates() -> {
                put(DATE);
                put(date.toEpochDay() ^ Long.MIN_VALUE, Long.BYTES);
            }
            case byte[] array -> {
                put(BYTES);
                for (byte unit : array) {
                    putEscaped(unit & 0xff);
                }
                put(TERMINATOR);
            }
            case Key key -> {
                for (byte unit : key.bytes) {
                    put(unit);
                }
            }
            default ->
                throw new IllegalArgumentException("a key cannot have a part of " + part.getClass()
                        + "; use a string, whole number, boolean, enum, UUID, Instant"
                        + (allowsDates() ? ", LocalDate" : "") + " or byte array");
        }
        return this;
    }

    /** A command below that level must fail as in earlier releases, which could not read such a key either. */
    static boolean allowsDates() {
        Call call = Call.current();
        return (!call.isEntry() && call.kind() != Call.Kind.VALIDATION)
                || call.stateLevel() == Call.NO_LEVEL
                || LibraryFeature.DATE_KEYS.isActiveAt(call.stateLevel());
    }

    private void addNumber(long number) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(number < 0 ? ~number : number);
        int length = Math.max(1, (bits + Byte.SIZE - 1) / Byte.SIZE);
        put(number < 0 ? SHORTEST_NEGATIVE + 1 - length : SHORTEST_NEGATIVE + length);
        put(number, length);
    }

    private void addText(String text) {
        put(TEXT);
        for (int at = 0; at < text.length(); at++) {
            char unit = text.charAt(at);
            if (unit < 0x80) {
                putEscaped(unit);
                continue;
            } else if (unit < 0x800) {
                put(0xc0 | unit >> 6);
            } else {
                put(0xe0 | unit >> 12);
                put(0x80 | (unit >> 6 & 0x3f));
            }
            put(0x80 | (unit & 0x3f));
        }
        put(TERMINATOR);
    }

    private void putEscaped(int unit) {
        if (unit <= ESCAPE) {
            put(ESCAPE);
        }
        put(unit <= ESCAPE ? unit + 1 : unit);
    }

    private void put(long number, int length) {
        for (int shift = Byte.SIZE * (length - 1); shift >= 0; shift -= Byte.SIZE) {
            put((int) (number >> shift));
        }
    }

    private void put(int unit) {
        if (size == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * size);
        }
        bytes[size++] = (byte) unit;
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    // --- reading ---

    /** Throws {@link IllegalArgumentException} for most bytes that {@link #add} cannot have written. */
    static List<@Nullable Object> parts(byte[] bytes) {
        List<@Nullable Object> parts = new ArrayList<>();
        try {
            for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
                parts.add(readPart(in));
            }
        } catch (BufferUnderflowException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("the bytes are not a key", e);
        }
        return parts;
    }

    private static @Nullable Object readPart(ByteBuffer in) {
        int first = in.get() & 0xff;
        return switch (kindOf(first)) {
            case BOOLEAN -> first != BOOLEAN;
            case NUMBER -> readNumber(first, in);
            case TEXT -> readText(in);
            case BYTES -> readBytes(in);
            case ID -> new UUID(in.getLong(), in.getLong());
            case TIME -> Instant.ofEpochSecond(in.getLong() ^ Long.MIN_VALUE, in.getInt());
            case DATE -> LocalDate.ofEpochDay(in.getLong() ^ Long.MIN_VALUE);
            case ABSENT -> null;
            default -> throw new IllegalArgumentException("the bytes are not a key");
        };
    }

    /** The types of the first eight parts: for each a byte with the bit of its {@link #TYPE_NAMES name}, or 0 if it is absent. */
    static long types(byte[] key) {
        long types = 0;
        for (int position = 0, at = 0; position < Long.BYTES && at < key.length; position++) {
            int first = key[at++] & 0xff;
            int kind = kindOf(first);
            types |= kind == ABSENT ? 0 : 1L << (Byte.SIZE * position + (kind - DATE) / KIND_STEP);
            while ((kind == TEXT || kind == BYTES) && key[at] != TERMINATOR) {
                at++;
            }
            at += switch (kind) {
                case TEXT, BYTES -> 1;
                case NUMBER -> first <= SHORTEST_NEGATIVE ? SHORTEST_NEGATIVE + 1 - first : first - SHORTEST_NEGATIVE;
                case DATE -> Long.BYTES;
                case ID -> 2 * Long.BYTES;
                case TIME -> Long.BYTES + Integer.BYTES;
                default -> 0;
            };
        }
        return types;
    }

    private static int kindOf(int firstByte) {
        return firstByte & 0xf0;
    }

    private static long readNumber(int first, ByteBuffer in) {
        boolean isNegative = first <= SHORTEST_NEGATIVE;
        long number = isNegative ? -1 : 0;
        for (int left = isNegative ? SHORTEST_NEGATIVE + 1 - first : first - SHORTEST_NEGATIVE; left > 0; left--) {
            number = number << Byte.SIZE | (in.get() & 0xff);
        }
        return number;
    }

    private static String readText(ByteBuffer in) {
        StringBuilder text = new StringBuilder();
        for (int unit = in.get() & 0xff; unit != TERMINATOR; unit = in.get() & 0xff) {
            if (unit == ESCAPE) {
                unit = in.get() - 1;
            } else if (unit >= 0xe0) {
                unit = (unit & 0x0f) << 12 | (in.get() & 0x3f) << 6 | (in.get() & 0x3f);
            } else if (unit >= 0x80) {
                unit = (unit & 0x1f) << 6 | (in.get() & 0x3f);
            }
            text.append((char) unit);
        }
        return text.toString();
    }

    private static byte[] readBytes(ByteBuffer in) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int unit = in.get(); unit != TERMINATOR; unit = in.get()) {
            out.write(unit == ESCAPE ? in.get() - 1 : unit);
        }
        return out.toByteArray();
    }

    // --- the bounds of ranges ---

    static boolean isAbsent(byte[] part) {
        return (part[0] & 0xff) == ABSENT;
    }

    /** Sorts before every part of this one's kind. */
    static byte[] startOfKind(byte[] part) {
        return new byte[] {(byte) kindOf(part[0])};
    }

    /** Sorts behind every part of this one's kind. */
    static byte[] endOfKind(byte[] part) {
        return new byte[] {(byte) (kindOf(part[0]) + KIND_STEP)};
    }

    /** What every text that starts with this one begins with. */
    static byte[] unterminated(byte[] text) {
        return Arrays.copyOf(text, text.length - 1);
    }

    /** Sorts behind every key that begins with these whole parts, or with this unterminated text. */
    static byte[] behind(byte[] start) {
        return join(start, new byte[] {END});
    }

    static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
