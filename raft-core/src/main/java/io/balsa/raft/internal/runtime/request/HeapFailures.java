package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * The latest commands whose validation ran out of memory. Other work may have filled the heap once, but a command that soon fails again
 * is taken for the cause, because each further retry would cost the node a full garbage collection (ADR 176). Thread-safe.
 */
final class HeapFailures {

    private static final int MAX_REMEMBERED = 1024;

    /** A retry comes sooner, even if it has visited other nodes and waited for their garbage collections. */
    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Clock clock;
    private final Map<Long, Long> failedNanosByChecksum = new LinkedHashMap<>(0); // oldest first

    HeapFailures(Clock clock) {
        this.clock = clock;
    }

    /** Records the failure, and consumes the buffer. */
    ProposalRefusedException refusalOf(ByteBuffer command, Throwable failure) {
        String problem = "ran out of memory while validating a command of " + command.remaining() + " bytes";
        CRC32C checksum = new CRC32C();
        checksum.update(command);
        if (remember(checksum.getValue())) {
            return new ProposalRefusedException(Reason.OVERLOADED, problem, failure);
        }
        return new ProposalRefusedException(
                Reason.TOO_LARGE,
                problem + ", as in an earlier attempt; check its encoding, split it, or raise the heap",
                failure);
    }

    /** Returns whether the checksum has had no recent failure. */
    private synchronized boolean remember(long checksum) {
        long nowNanos = clock.nanoTime();
        Long earlierNanos = failedNanosByChecksum.remove(checksum);
        if (failedNanosByChecksum.size() == MAX_REMEMBERED) {
            failedNanosByChecksum.remove(
                    failedNanosByChecksum.keySet().iterator().next());
        }
        failedNanosByChecksum.put(checksum, nowNanos);
        return earlierNanos == null || nowNanos - earlierNanos > MEMORY_NANOS;
    }
}
