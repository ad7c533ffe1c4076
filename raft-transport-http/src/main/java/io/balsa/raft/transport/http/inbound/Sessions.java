package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.transport.http.wire.Hello;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The session ids that were granted in response to hellos and not used yet. Each id allows one stream to be opened. The
 * oldest are evicted, so repeated hellos cannot exhaust memory. Thread-safe.
 */
public final class Sessions {

    private static final int MAX_UNUSED = 1024;

    private final SecureRandom random = new SecureRandom();
    private final Map<Long, Hello> unused = new LinkedHashMap<>();

    /** Grants a session to the sender of this hello. */
    synchronized long open(Hello hello) {
        if (unused.size() == MAX_UNUSED) {
            unused.remove(unused.keySet().iterator().next());
        }
        long session = random.nextLong();
        unused.put(session, hello);
        return session;
    }

    /** Consumes a session, and returns the hello that it was granted to. */
    synchronized Optional<Hello> redeem(long session) {
        return Optional.ofNullable(unused.remove(session));
    }
}
