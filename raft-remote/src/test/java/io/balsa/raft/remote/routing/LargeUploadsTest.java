package io.balsa.raft.remote.routing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LargeUploadsTest {

    private long nowNanos;
    private final LargeUploads uploads = new LargeUploads(() -> nowNanos);

    @Test
    void anOverdueUploadLosesTheBufferToTheNext() {
        LargeUploads.Upload stalled = uploads.tryBegin(2, 10).orElseThrow();
        assertThat(uploads.tryBegin(2, 10)).isEmpty();

        nowNanos = 11;

        assertThat(uploads.tryBegin(2, 10)).isPresent();
        assertThat(stalled.append(new byte[2], 2)).isFalse();
        stalled.close();
        assertThat(uploads.tryBegin(2, 10)).isEmpty();
    }

    @Test
    void aCompleteBodyKeepsItsPlaceUntilItIsAnswered() {
        LargeUploads.Upload upload = uploads.tryBegin(2, 10).orElseThrow();
        upload.append(new byte[] {1, 9}, 1);
        upload.append(new byte[] {2}, 1);

        nowNanos = 11;

        assertThat(upload.take()).containsExactly(1, 2);
        assertThat(uploads.tryBegin(2, 10)).isEmpty();
        upload.close();
        assertThat(uploads.tryBegin(2, 10)).isPresent();
    }
}
