package io.balsa.raft.drills.kvstore;

import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.server.ServerSettings;
import io.balsa.raft.examples.kvstore.state.FileKvState;
import io.balsa.raft.storage.file.NioDisk;
import java.nio.file.Path;

/** {@code kvstore server}, but with its values in a file. */
public final class BigStateMain {

    private BigStateMain() {}

    /** Runs one server. */
    public static void main(String[] args) {
        System.setProperty("logback.configurationFile", "logback.xml"); // instead of logback-test.xml
        KvStoreMain.run(args, BigStateMain::parts);
    }

    private static KvServer.Parts parts(ServerSettings settings) {
        Path data = settings.data().toAbsolutePath();
        return new KvServer.Parts(
                new FileKvState(data.resolveSibling(data.getFileName() + ".state")), new NioDisk(data));
    }
}
