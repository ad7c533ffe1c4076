package io.balsa.raft.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** An I/O operation without a result. */
@FunctionalInterface
interface IoStep {
    void run() throws IOException;
}
