package io.balsa.raft.internal.shared.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Writes a session's owner into its expiry, which every release replicates and no later request can change (ADR 301). Such an expiry has
 * 40 bits: {@code 1001}, 35 bits of a hash of the owner's name, and {@code 1}. No round number has that form, and no log gets that long, so
 * an owned session ends only when it is closed or evicted.
 */
public final class SessionOwners {

    /** The owner of a server's own sessions. No caller has an empty name. */
    public static final String SERVER = "";

    private static final long MARK_BITS = 0xF0_0000_0001L;
    private static final long MARK = 0x90_0000_0001L;
    private static final long HASH_BITS = 0x0F_FFFF_FFFEL;

    private SessionOwners() {}

    /** The expiry with which this owner's sessions are opened. */
    public static long expiryOf(String owner) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(owner.getBytes(UTF_8));
            return MARK | (ByteBuffer.wrap(hash).getLong() & HASH_BITS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK has no SHA-256", e);
        }
    }

    /** Whether a session with this expiry belongs to this caller, or has no owner. */
    public static boolean admits(long expiryEntries, String caller) {
        return (expiryEntries & MARK_BITS) != MARK || expiryEntries == expiryOf(caller);
    }
}
