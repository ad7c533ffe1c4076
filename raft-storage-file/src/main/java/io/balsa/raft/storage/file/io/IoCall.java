package io.balsa.raft.storage.file.io;

import java.io.IOException;

/** An I/O operation with a result. */
@FunctionalInterface
public interface IoCall<T> {
    T run() throws IOException;
}
