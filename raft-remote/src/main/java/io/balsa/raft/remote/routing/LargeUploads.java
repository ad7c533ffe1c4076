package io.balsa.raft.remote.routing;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one buffer for a body above its route's limit. A mounted endpoint cannot end a read that blocks, so an upload that is overdue loses
 * the buffer to the next one. Otherwise a client that vanished would keep it for good. Thread-safe.
 */
final class LargeUploads {

    private final LongSupplier nanoTime;
    private @Nullable Upload current; // guarded by this

    LargeUploads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Empty while another body is within its time, or is being handled. */
    synchronized Optional<Upload> tryBegin(int bytes, long allowedNanos) {
        Upload other = current;
        if (other != null) {
            if (other.isComplete || !other.isOverdue()) {
                return Optional.empty();
            }
            other.close();
        }
        Upload upload = new Upload(bytes, nanoTime.getAsLong() + allowedNanos);
        current = upload;
        return Optional.of(upload);
    }

    /** One body. Its thread holds no reference to the buffer while it waits for bytes. */
    final class Upload {
        private final long deadlineNanos;
        private byte @Nullable [] body; // null once it was taken or lost
        private int length;
        private boolean isComplete;

        private Upload(int bytes, long deadlineNanos) {
            body = new byte[bytes];
            this.deadlineNanos = deadlineNanos;
        }

        private boolean isOverdue() {
            return nanoTime.getAsLong() - deadlineNanos > 0;
        }

        /** Appends the start of this array. Returns false if the time is over. */
        boolean append(byte[] bytes, int count) {
            synchronized (LargeUploads.this) {
                byte[] target = body;
                if (target == null || isOverdue()) {
                    return false;
                }
                System.arraycopy(bytes, 0, target, length, count);
                length += count;
                isComplete = length == target.length;
                return true;
            }
        }

        /** The complete body. Other uploads are refused until {@link #close}. */
        byte[] take() {
            synchronized (LargeUploads.this) {
                byte[] whole = body;
                if (whole == null || !isComplete) {
                    throw new IllegalStateException("the body is incomplete, or was taken before");
                }
                body = null;
                return whole;
            }
        }

        /** Idempotent. */
        void close() {
            synchronized (LargeUploads.this) {
                body = null;
                if (equals(current)) {
                    current = null;
                }
            }
        }
    }
}
