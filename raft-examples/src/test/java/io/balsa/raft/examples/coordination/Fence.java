package io.balsa.raft.examples.coordination;

/** Guards a resource against the former holders of its lock. */
public final class Fence {
    private long highestToken;

    public synchronized boolean write(long token, Runnable change) {
        if (token < highestToken) {
            return false;
        }
        highestToken = token;
        change.run();
        return true;
    }
}
