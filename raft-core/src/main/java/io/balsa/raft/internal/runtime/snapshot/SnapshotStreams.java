package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Buffered streams over snapshot sinks and sources. */
public final class SnapshotStreams {

    private static final int BUFFER_BYTES = 1 << 16;
    private static final int FIRST_BUFFER_BYTES = 1 << 12;

    private SnapshotStreams() {}

    /** Writes to a sink. Storage errors become {@link IOException}s; {@link #finish} rethrows any other exception. */
    static final class Output extends OutputStream {

        private final SnapshotSink sink;
        private final SnapshotFile.Progress progress;
        private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BUFFER_BYTES);
        private @Nullable RuntimeException unexpected;

        Output(SnapshotSink sink, SnapshotFile.Progress progress) {
            this.sink = sink;
            this.progress = progress;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            int from = offset;
            int left = length;
            while (left > 0) {
                int count = Math.min(left, buffer.remaining());
                buffer.put(bytes, from, count);
                from += count;
                left -= count;
                if (buffer.position() == BUFFER_BYTES) {
                    drain();
                } else if (!buffer.hasRemaining()) {
                    buffer = ByteBuffer.allocate(Math.min(BUFFER_BYTES, 4 * buffer.capacity()))
                            .put(buffer.flip());
                }
            }
        }

        private void drain() throws IOException {
            progress.step();
            buffer.flip();
            try {
                sink.write(buffer);
            } catch (StorageException e) {
                throw new IOException(e.getMessage(), e);
            } catch (RuntimeException e) {
                unexpected = e;
                throw new IOException(e.toString(), e);
            } finally {
                buffer.clear();
            }
        }

        /** Writes the buffered remainder. */
        void finish() throws IOException {
            rethrowUnexpected();
            drain();
            rethrowUnexpected();
        }

        void rethrowUnexpected() {
            if (unexpected != null) {
                throw unexpected;
            }
        }
    }

    /**
     * Reads from a source, and compares the snapshot's checksum before it yields the last bytes. A mismatch fails the read only if the
     * source {@linkplain SnapshotSource#checksumCovers declares} that it means corruption (ADR 152).
     */
    public static final class Input extends InputStream {

        private final SnapshotSource source;
        private final Runnable onRefill;
        private final Consumer<String> onDoubt;
        private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
        private final CRC32C crc32c = new CRC32C();
        private final CRC32 crc32 = new CRC32();
        private long position;
        private boolean verified;

        public Input(SnapshotSource source) {
            this(source, () -> {}, _ -> {});
        }

        /**
         * Reports to two callbacks.
         *
         * @param onRefill runs whenever the source has yielded more bytes. A {@link StorageException} from it fails the read
         * @param onDoubt receives the description of a mismatch that does not fail the read
         */
        public Input(SnapshotSource source, Runnable onRefill, Consumer<String> onDoubt) {
            this.source = source;
            this.onRefill = onRefill;
            this.onDoubt = onDoubt;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(buffer.get()) : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, buffer.remaining());
            buffer.get(bytes, offset, count);
            return count;
        }

        public boolean isVerified() {
            return verified;
        }

        /** Skips the unread bytes, and throws if the snapshot is known to be corrupt. */
        public void verifyRest() throws IOException {
            while (!verified && fill()) {
                buffer.limit(0);
            }
        }

        private boolean fill() throws IOException {
            if (!buffer.hasRemaining()) {
                buffer.clear();
                try {
                    int count = source.read(position, buffer);
                    if (buffer.flip().hasRemaining()) {
                        onRefill.run();
                    }
                    position += count;
                    crc32c.update(buffer.array(), 0, buffer.limit());
                    crc32.update(buffer.array(), 0, buffer.limit());
                    if (!buffer.hasRemaining() || position == source.info().sizeBytes()) {
                        verify();
                    }
                } catch (StorageException e) {
                    buffer.clear().limit(0);
                    throw new IOException(e.getMessage(), e);
                }
            }
            return buffer.hasRemaining();
        }

        /** Many custom storages report no checksum, or a CRC32. Neither is worth a warning. */
        private void verify() {
            int stored = source.info().checksum();
            if (stored != (int) crc32c.getValue()) {
                String finding = String.format(
                        Locale.ROOT,
                        "the storage returned bytes with CRC32C %08x, but its checksum is %08x",
                        crc32c.getValue(),
                        stored);
                if (source.checksumCovers(source)) {
                    throw new StorageException("the snapshot is corrupt: " + finding);
                }
                if (stored != 0 && stored != (int) crc32.getValue()) {
                    onDoubt.accept(finding);
                }
            }
            verified = true;
        }
    }
}
