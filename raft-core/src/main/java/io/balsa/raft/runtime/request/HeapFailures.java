package io.balsa.raft.runtime.request;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;

/**
 * The latest commands whose validation ran out of memory. Other work may have filled the heap once, but a command that fails again is
 * taken for the cause, because each further retry would cost the node a full garbage collection (ADR 176). Thread-safe.
 */
final class HeapFailures {

    private static final int MAX_REMEMBERED = 1024;

    private final Deque<Long> checksums = new ArrayDeque<>(0);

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

    /** Returns whether the checksum is new. */
    private synchronized boolean remember(long checksum) {
        if (checksums.contains(checksum)) {
            return false;
        }
        if (checksums.size() == MAX_REMEMBERED) {
            checksums.removeFirst();
        }
        return checksums.add(checksum);
    }
}
