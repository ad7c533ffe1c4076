package io.balsa.raft.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** An I/O operation with a result. */
@FunctionalInterface
interface IoCall<T> {
    T run() throws IOException;
}
