package io.balsa.raft.examples.sharded;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.transport.http.HttpTransport;

/** A host with its peer port and its client port, both on loopback. */
record ShardServer(RaftHost host, Member member, RaftEndpoint endpoint) implements AutoCloseable {

    static final String CLUSTER = "sharded";

    static ShardServer start(long id, HostStorage storage, RaftConfig config) {
        return start(id, "127.0.0.1:0", host(id, storage, config));
    }

    static RaftHost.Builder host(long id, HostStorage storage, RaftConfig config) {
        return RaftHost.builder()
                .cluster(CLUSTER)
                .id(id)
                .storage(storage)
                .config(config)
                .stateMachines(group -> new Shard());
    }

    static ShardServer start(long id, String peerAddress, RaftHost.Builder builder) {
        HttpTransport transport = HttpTransport.builder().listen(peerAddress).build();
        RaftHost host = builder.transport(transport).build();
        host.start();
        RaftEndpoint endpoint = RaftEndpoint.builder(host)
                .admin()
                .livePage()
                .links(transport::links)
                .start();
        return new ShardServer(host, Member.of(id, "http://" + transport.address()), endpoint);
    }

    @Override
    public void close() {
        endpoint.close();
        host.close();
    }
}
