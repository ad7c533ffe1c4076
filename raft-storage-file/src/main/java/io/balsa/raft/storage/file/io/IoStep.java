package io.balsa.raft.storage.file.io;

import java.io.IOException;

/** An I/O operation without a result. */
@FunctionalInterface
public interface IoStep {
    void run() throws IOException;
}
