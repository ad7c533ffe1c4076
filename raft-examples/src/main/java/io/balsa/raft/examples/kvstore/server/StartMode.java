package io.balsa.raft.examples.kvstore.server;

/** How a server with an empty directory becomes a member. */
public sealed interface StartMode permits StartMode.Manual, SelfManaged {

    /** The modes that an operator chooses between. */
    enum Manual implements StartMode {
        /** The server is an initial member. */
        BOOTSTRAP,
        /** The server waits to be added to an existing cluster. */
        JOIN
    }
}
