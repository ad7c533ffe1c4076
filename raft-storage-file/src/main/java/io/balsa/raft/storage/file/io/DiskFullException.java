package io.balsa.raft.storage.file.io;

import java.io.IOException;

/** The disk is full. The operation had no effect that recovery could see, so the store stays usable. */
public final class DiskFullException extends IOException {

    private static final long serialVersionUID = 1L;

    public DiskFullException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
