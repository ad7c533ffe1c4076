package io.balsa.raft.remote;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The servers, clients and sockets that a test has opened. Thread-safe. */
final class Resources {

    private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();

    <T extends AutoCloseable> T own(T resource) {
        open.push(resource);
        return resource;
    }

    void onClose(AutoCloseable action) {
        open.push(action);
    }

    /** Closes the resources, the newest first. */
    void close() throws Exception {
        for (AutoCloseable resource : open) {
            resource.close();
        }
    }
}
