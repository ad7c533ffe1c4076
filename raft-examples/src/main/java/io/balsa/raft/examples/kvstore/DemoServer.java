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
        Orders orders = new Orders(System.in);
        System.setIn(orders);
        KvStoreMain.run(
                args,
                settings -> new KvServer.Parts(
                        new KvStateMachine(),
                        new NioDisk(settings.data()),
                        network -> new CutOffTransport(network, orders::areToCutOff)));
    }

    /** The server reads its input to its end, to end with it; so what is in it is seen here. */
    private static final class Orders extends FilterInputStream {

        private volatile boolean cutOff;

        Orders(InputStream in) {
            super(in);
        }

        boolean areToCutOff() {
            return cutOff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            for (int i = offset; i < offset + count; i++) {
                cutOff = buffer[i] == CutOffTransport.CUT_OFF || (buffer[i] != CutOffTransport.HEAL && cutOff);
            }
            return count;
        }
    }
}
