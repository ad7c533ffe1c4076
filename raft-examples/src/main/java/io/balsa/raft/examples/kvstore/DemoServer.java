package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.kvstore.demo.CutOffTransport;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.storage.file.NioDisk;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A {@code kvstore server} that its parent can partition through standard input. It is a separate main class so that
 * production servers have no such control.
 */
public final class DemoServer {

    private DemoServer() {}

    /** Runs one server. */
    public static void main(String[] args) {
        PartitionSignals signals = new PartitionSignals(System.in);
        System.setIn(signals);
        KvStoreMain.run(
                args,
                settings -> new KvServer.Parts(
                        new KvStateMachine(),
                        new NioDisk(settings.data()),
                        network -> new CutOffTransport(network, signals::isPartitioned)));
    }

    /**
     * Watches standard input for the demo's partition signals. The server already reads that stream to its end, in
     * order to exit with its parent.
     */
    private static final class PartitionSignals extends FilterInputStream {

        private volatile boolean partitioned;

        PartitionSignals(InputStream in) {
            super(in);
        }

        boolean isPartitioned() {
            return partitioned;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            for (int i = offset; i < offset + count; i++) {
                partitioned =
                        buffer[i] == CutOffTransport.CUT_OFF || (buffer[i] != CutOffTransport.HEAL && partitioned);
            }
            return count;
        }
    }
}
