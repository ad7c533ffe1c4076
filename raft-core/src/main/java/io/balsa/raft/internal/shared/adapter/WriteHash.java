package io.balsa.raft.internal.shared.adapter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The 64-bit hashes of written keys and values, for a {@link WriteSet}. Each continues from a seed, such as the hash of the table's name.
 * They are not cryptographic. Nodes of different releases compare them, so they must never change.
 */
public final class WriteHash {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long PRIME_1 = 0x9e3779b185ebca87L; // both primes are from xxHash
    private static final long PRIME_2 = 0xc2b2ae3d27d4eb4fL;
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final int STRIPE_BYTES = 4 * Long.BYTES;
    private static final int CHARS_IN_WORD = Long.SIZE / Character.SIZE;
    private static final String NULL_MEMBER_END = "\":null";

    private WriteHash() {}

    public static long of(long seed, long word) {
        long product = (seed ^ word) * PRIME_1;
        return (product ^ product >>> Integer.SIZE) * PRIME_2 + PRIME_1;
    }

    public static long of(long seed, String text) {
        long hash = of(seed, text.length());
        long word = 0;
        for (int at = 0; at < text.length(); at++) {
            word = word << Character.SIZE | text.charAt(at);
            if (at % CHARS_IN_WORD == CHARS_IN_WORD - 1) {
                hash = of(hash, word);
                word = 0;
            }
        }
        return of(hash, word);
    }

    /**
     * Hashes the first bytes of the array. JSON counts without its null members, because a build that adds a field to a class writes
     * that field as null until it is used (ADR 230).
     */
    public static long of(long seed, byte[] bytes, int length) {
        if (length > 0 && (bytes[0] == '{' || bytes[0] == '[') && mayHaveNullMember(bytes, length)) {
            byte[] rest =
                    withoutNullMembers(new String(bytes, 0, length, ISO_8859_1)).getBytes(ISO_8859_1);
            return ofExactly(seed, rest, rest.length);
        }
        return ofExactly(seed, bytes, length);
    }

    static int lengthWithoutNullMembers(byte[] json) {
        return mayHaveNullMember(json, json.length)
                ? withoutNullMembers(new String(json, ISO_8859_1)).length()
                : json.length;
    }

    /** Looks for a colon before an "n", at eight positions in each step. It is always true of a text too short for one step. */
    private static boolean mayHaveNullMember(byte[] bytes, int length) {
        int last = length - Long.BYTES - 1;
        if (last < 0) {
            return true;
        }
        long zeroBytes = colonsBeforeN(bytes, last);
        for (int at = 0; at < last; at += Long.BYTES) {
            zeroBytes |= colonsBeforeN(bytes, at);
        }
        return (zeroBytes & (EACH_BYTE << 7)) != 0;
    }

    private static long colonsBeforeN(byte[] bytes, int at) {
        long differences = (wordAt(bytes, at) ^ (':' * EACH_BYTE)) | (wordAt(bytes, at + 1) ^ ('n' * EACH_BYTE));
        return (differences - EACH_BYTE) & ~differences; // a high bit is set only if some byte is zero
    }

    private static long ofExactly(long seed, byte[] bytes, int length) {
        long hash = seed + length * PRIME_2;
        int at = 0;
        if (length >= STRIPE_BYTES) {
            // The multiplications of four lanes overlap in the processor.
            long second = hash;
            long third = hash;
            long fourth = hash;
            for (; at <= length - STRIPE_BYTES; at += STRIPE_BYTES) {
                hash = of(hash, wordAt(bytes, at));
                second = of(second, wordAt(bytes, at + Long.BYTES));
                third = of(third, wordAt(bytes, at + 2 * Long.BYTES));
                fourth = of(fourth, wordAt(bytes, at + 3 * Long.BYTES));
            }
            hash = of(of(of(of(seed, hash), second), third), fourth);
        }
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            hash = of(hash, wordAt(bytes, at));
        }
        long rest = 0;
        for (; at < length; at++) {
            rest = rest << Byte.SIZE | (bytes[at] & 0xffL);
        }
        return of(hash, rest);
    }

    private static long wordAt(byte[] bytes, int at) {
        return (long) WORDS.get(bytes, at);
    }

    /** Inside a string every quote follows a backslash, so no text is taken for a member. */
    private static String withoutNullMembers(String json) {
        StringBuilder rest = new StringBuilder(json.length());
        int copied = 0;
        for (int end = json.indexOf(NULL_MEMBER_END); end >= 0; end = json.indexOf(NULL_MEMBER_END, end + 1)) {
            int name = json.lastIndexOf('"', end - 1);
            if (name < copied || json.charAt(end - 1) == '\\' || "{,".indexOf(json.charAt(name - 1)) < 0) {
                continue;
            }
            rest.append(json, copied, name);
            copied = end + NULL_MEMBER_END.length();
            if (json.startsWith(",", copied)) {
                copied++;
            } else if (rest.charAt(rest.length() - 1) == ',') {
                rest.setLength(rest.length() - 1);
            }
        }
        return rest.append(json, copied, json.length()).toString();
    }
}
