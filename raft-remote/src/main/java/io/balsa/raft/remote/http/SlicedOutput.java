package io.balsa.raft.remote.http;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;

/**
 * Splits large writes. If the endpoint is mounted in the application's server, the JDK may keep a direct buffer for each of that server's
 * threads, as large as the thread's largest write.
 */
final class SlicedOutput extends FilterOutputStream {

    private static final int SLICE_BYTES = 64 << 10;

    SlicedOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        for (int done = 0; done < length; ) {
            int count = Math.min(SLICE_BYTES, length - done);
            out.write(bytes, offset + done, count);
            done += count;
        }
    }
}
