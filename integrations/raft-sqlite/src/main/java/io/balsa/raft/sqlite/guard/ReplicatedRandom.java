package io.balsa.raft.sqlite.guard;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Supplier;

/**
 * The bytes behind {@code random()} and {@code randomblob()}: SHA-256 in counter mode. The key is the SHA-256 of the
 * database's seed and the <em>origin</em> of the running {@code CheckedConnection.Work}, both of which are equal on all replicas. Replays
 * depend on every byte of the stream. Not thread-safe.
 */
public final class ReplicatedRandom {

    private final MessageDigest sha;
    private Supplier<ByteBuffer> origin = () -> ByteBuffer.allocate(0);
    private long seed;
    private byte[] key = new byte[0];
    private long block;
    private ByteBuffer unused = ByteBuffer.allocate(0);

    public ReplicatedRandom() {
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a new stream. {@code newOrigin} is called only when the first byte is needed. */
    public void restart(long databaseSeed, Supplier<ByteBuffer> newOrigin) {
        seed = databaseSeed;
        origin = newOrigin;
        block = 0;
        unused.limit(0);
    }

    byte[] next(int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (!unused.hasRemaining()) {
                unused = ByteBuffer.wrap(nextBlock());
            }
            bytes.put(unused.get());
        }
        return bytes.array();
    }

    private byte[] nextBlock() {
        if (block == 0) {
            sha.update(bytesOf(seed));
            sha.update(origin.get());
            key = sha.digest();
        }
        sha.update(key);
        return sha.digest(bytesOf(block++));
    }

    private static byte[] bytesOf(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
