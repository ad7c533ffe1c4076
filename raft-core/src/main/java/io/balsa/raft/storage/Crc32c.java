package io.balsa.raft.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** CRC32C arithmetic. An int is a polynomial over GF(2) whose highest bit is the constant term. */
final class Crc32c {

    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 1 << 31;

    private Crc32c() {}

    /** The checksum of the remaining bytes, which are not consumed. */
    static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    /** The checksum of two concatenated byte sequences, from their checksums and the {@link #shift} of the second. */
    static int combine(int first, int second, int shift) {
        return multiply(first, shift) ^ second;
    }

    /** The polynomial x^(8 * bytes). Multiplying by it shifts a checksum past that many bytes. */
    static int shift(int bytes) {
        int result = ONE;
        int square = ONE >>> Byte.SIZE;
        for (int left = bytes; left > 0; left >>>= 1) {
            result = (left & 1) == 0 ? result : multiply(result, square);
            square = multiply(square, square);
        }
        return result;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int left = a; left != 0; left <<= 1) {
            product ^= left < 0 ? term : 0;
            term = (term >>> 1) ^ ((term & 1) * POLYNOMIAL);
        }
        return product;
    }
}
