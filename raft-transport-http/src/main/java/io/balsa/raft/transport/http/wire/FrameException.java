package io.balsa.raft.transport.http.wire;

import java.io.IOException;

/** A stream carried malformed data. Only that stream is closed. */
public final class FrameException extends IOException {

    private static final long serialVersionUID = 1L;

    public FrameException(String message) {
        super(message);
    }
}
