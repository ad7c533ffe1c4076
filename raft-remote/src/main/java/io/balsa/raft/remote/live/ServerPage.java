package io.balsa.raft.remote.live;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.AddressBook;
import java.util.Map;

/** The read-only live page of one server. */
public final class ServerPage implements AutoCloseable {

    /** The path of the page on the client address. */
    public static final String PATH = "/ui/";

    private final LiveStream stream;
    private final NodeWatch self;
    private final PeerWatch peers;

    private ServerPage(LiveStream stream, NodeWatch self, PeerWatch peers) {
        this.stream = stream;
        this.self = self;
        this.peers = peers;
    }

    /** Starts watching a node of this group. Start the page before the node to show its first election. */
    public static ServerPage start(RaftNode node, int group, AddressBook addresses) {
        LiveStream stream = new LiveStream();
        stream.show(
                "page",
                Map.of(
                        "type",
                        "page",
                        "mode",
                        "server",
                        "cluster",
                        node.identity().cluster(),
                        "self",
                        node.identity().node().value()));
        return new ServerPage(stream, NodeWatch.start(node, stream), PeerWatch.start(node, group, addresses, stream));
    }

    /** The events to serve with {@link LivePage#readOnly}. */
    public LiveStream stream() {
        return stream;
    }

    @Override
    public void close() {
        peers.close();
        self.close();
        stream.close();
    }
}
