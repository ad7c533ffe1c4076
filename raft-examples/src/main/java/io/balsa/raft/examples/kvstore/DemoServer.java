package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.kvstore.demo.CutOffTransport;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.storage.file.NioDisk;

/**
 * A {@code kvstore server} that the demo can partition. It is a separate main class so that
 * production servers have no such control.
 */
public final class DemoServer {

    private DemoServer() {}

    /** Runs one server. */
    public static void main(String[] args) {
        KvStoreMain.run(
                args,
                settings -> new KvServer.Parts(
                        new KvStateMachine(),
                        new NioDisk(settings.data()),
                        network -> new CutOffTransport(network, settings.data())));
    }
}
