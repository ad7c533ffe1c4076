package io.balsa.raft.benchmarks.node;

import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;

/** The other Raft libraries, which the optional module {@code benchmarks/peers} provides. */
public interface Peers {

    /** Starts a node of a subject that {@linkplain Subject#isOtherLibrary is another library}. */
    Server open(Subject subject, ServerSetup setup) throws IOException;

    static Optional<Peers> find() {
        return ServiceLoader.load(Peers.class).findFirst();
    }
}
