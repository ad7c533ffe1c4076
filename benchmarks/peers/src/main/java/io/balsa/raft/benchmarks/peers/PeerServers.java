package io.balsa.raft.benchmarks.peers;

import io.balsa.raft.benchmarks.node.Peers;
import io.balsa.raft.benchmarks.node.Server;
import io.balsa.raft.benchmarks.node.ServerSetup;
import io.balsa.raft.benchmarks.node.Subject;
import java.io.IOException;
import java.util.Optional;

/** Starts nodes of the other Raft libraries. */
public final class PeerServers implements Peers {

    @Override
    public Server open(Subject subject, ServerSetup setup) throws IOException {
        Optional<SharedCertificate> tls =
                subject.usesTls() ? Optional.of(SharedCertificate.beside(setup.dir())) : Optional.empty();
        return switch (subject) {
            case JGROUPS_RAFT, JGROUPS_RAFT_TLS -> new JgroupsServer(setup, tls);
            case SOFA_JRAFT, SOFA_JRAFT_TLS -> new JraftServer(setup, tls);
            case RATIS, RATIS_TLS -> new RatisServer(setup, tls);
            default -> throw new IllegalArgumentException(subject + " is not a peer");
        };
    }
}
