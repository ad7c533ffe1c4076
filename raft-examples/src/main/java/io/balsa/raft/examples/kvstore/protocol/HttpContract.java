package io.balsa.raft.examples.kvstore.protocol;

/** Values that the server and its clients must agree on. */
public final class HttpContract {

    public static final String JSON = "application/json";
    public static final String BINARY = "application/octet-stream";
    /** Clients compare this text to tell an absent key from an unknown route, so it must not change. */
    public static final String NO_SUCH_KEY = "there is no such key";

    private HttpContract() {}
}
