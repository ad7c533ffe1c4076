package io.balsa.raft.cli;

/**
 * The selector threads of the JDK's HTTP clients. An exiting JVM waits 300 ms for any thread that is in a system call, as these are, and
 * JDK 17 has no method that closes a client (ADR 292).
 */
final class HttpSelectors {

    private HttpSelectors() {}

    /** Ends every HTTP client that the caller's thread group has created. */
    static void interrupt() {
        Thread[] threads = new Thread[Thread.activeCount()];
        int count = Thread.enumerate(threads);
        for (int i = 0; i < count; i++) {
            if (threads[i].getName().endsWith("-SelectorManager")) {
                threads[i].interrupt();
            }
        }
    }
}
