package io.balsa.raft.jackson;

import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.internal.shared.adapter.HeapShortageException;
import java.util.function.Supplier;

/** Keeps the validation of large commands from starting when the heap cannot hold them (ADR 176). Thread-safe. */
final class ValidationHeap {

    /** The tokens of a command above this size are counted before it is decoded. */
    static final int LARGE_BYTES = 4 << 20;

    /** All codecs, nodes and groups of a process share its heap. */
    static final ValidationHeap OF_PROCESS =
            new ValidationHeap(Runtime.getRuntime().maxMemory());

    private final long heapBytes;
    private long claimedBytes;

    ValidationHeap(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /**
     * Runs the validation of a command of this size.
     *
     * @throws HeapShortageException if it cannot fit at all, or not beside those that are running
     */
    <T> T admit(int sizeBytes, DecodedSize decoded, Supplier<T> validation) {
        // The node and the codec each hold the bytes. The command stays in memory while its copy is decoded.
        long leastBytes = 2L * sizeBytes + decoded.keptBytes() + decoded.peakBytes();
        if (leastBytes > heapBytes) {
            throw new HeapShortageException(
                    Reason.TOO_LARGE,
                    "validating a command of " + sizeBytes + " bytes takes more than " + (leastBytes >> 20)
                            + " MiB, but the heap has " + (heapBytes >> 20)
                            + " MiB; split the command, or raise the heap of all nodes");
        }
        // The copy is decoded from bytes and a text of its own.
        long usualBytes = 4L * sizeBytes + 2 * decoded.builtBytes();
        claim(usualBytes);
        try {
            return validation.get();
        } finally {
            release(usualBytes);
        }
    }

    private synchronized void claim(long bytes) {
        if (claimedBytes > 0 && claimedBytes + bytes > heapBytes) {
            throw new HeapShortageException(Reason.OVERLOADED, "the validation of other large commands takes the heap");
        }
        claimedBytes += bytes;
    }

    private synchronized void release(long bytes) {
        claimedBytes -= bytes;
    }
}
