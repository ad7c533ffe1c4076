package io.balsa.raft.internal.shared.access;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The digest by which a watch knows its previous answer, and the limit on its query. */
public final class WatchDigest {

    public static final int DIGEST_BYTES = 32;
    public static final int MAX_QUERY_BYTES = 64 << 10;

    private WatchDigest() {}

    /** The SHA-256 digest of an answer. */
    public static byte[] of(byte[] answer) {
        return newDigester().digest(answer);
    }

    public static MessageDigest newDigester() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
