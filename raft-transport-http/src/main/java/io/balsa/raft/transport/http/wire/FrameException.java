package io.balsa.raft.transport.http.wire;

import java.io.IOException;

/** What came in is no frame. The stream it came on cannot be trusted any more and ends; nothing else does. */
public final class FrameException extends IOException {

    private static final long serialVersionUID = 1L;

    public FrameException(String message) {
        super(message);
    }
}
