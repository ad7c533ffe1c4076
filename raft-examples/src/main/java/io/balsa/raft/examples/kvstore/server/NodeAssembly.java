package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.http.Footprint;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;

/** Builds the Raft node from the state machine, file storage and the HTTP transport. */
final class NodeAssembly {

    private NodeAssembly() {}

    /**
     * A node and its transport.
     *
     * @param node the node, which is not started yet
     * @param transport the transport, which the node owns; it reports the status of the peer links
     */
    record Assembled(RaftNode node, HttpTransport transport) {}

    static Assembled assemble(ServerSettings settings, KvServer.Parts parts) {
        Footprint footprint = Footprint.ofThisProcess();
        HttpTransport transport = settings.ports()
                .security()
                .applyTo(footprint.limit(HttpTransport.builder()))
                .listen(settings.ports().peers().authority())
                .silenceTimeout(settings.timing().electionTimeout())
                .build();
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(settings.cluster())
                .id(settings.id())
                .stateMachine(parts.state())
                .storage(FileStorage.on(parts.disk()))
                .transport(parts.network().apply(transport))
                .config(config(settings));
        if (settings.events().type() != EventLogConfig.Type.NOP) {
            builder.events(settings.events().create());
        }
        settings.peers().addresses().forEach((id, address) -> builder.member(id, address.toString()));
        settings.peers().overrides().forEach((id, address) -> builder.addressOverride(id, address.toString()));
        if (settings.startup().mode() instanceof SelfManaged own) {
            builder.selfManaged(own.address().toString(), own.policy());
        } else if (settings.startup().mode() == StartMode.Manual.JOIN) {
            builder.join();
        }
        if (settings.startup().explicitBootstrap()) {
            builder.explicitBootstrap();
        } else if (settings.startup().automaticBootstrap()) {
            builder.automaticBootstrap();
        }
        return new Assembled(builder.build(), transport);
    }

    private static RaftConfig config(ServerSettings settings) {
        SnapshotConfig.Builder snapshots = SnapshotConfig.builder();
        settings.snapshots().everyEntries().ifPresent(snapshots::everyEntries);
        settings.snapshots().everyBytes().ifPresent(snapshots::everyBytes);
        settings.snapshots().trailingEntries().ifPresent(snapshots::trailingEntries);
        RaftConfig.Builder config = RaftConfig.builder();
        settings.timing().applyWindow().ifPresent(config::applyWindow);
        return config.electionTimeout(settings.timing().electionTimeout())
                .heartbeatInterval(settings.timing().heartbeat())
                .maxQueueDelay(settings.timing().maxQueueDelay())
                .maxCommandBytes(KvCodec.MAX_COMMAND_BYTES)
                .snapshots(snapshots.build())
                .leaseReads(settings.serving().leaseReads())
                .forwardProposals(settings.serving().forward())
                .transferOnClose(true)
                .build();
    }
}
