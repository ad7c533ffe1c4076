package io.balsa.raft.drills.kvstore;

import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.StallingDisk;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.server.ServerSettings;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.storage.file.NioDisk;
import java.nio.file.Path;

/** {@code kvstore server}, but its disk stalls while a file {@code DATA.stall} exists beside its data directory. */
public final class StallingDiskMain {

    private StallingDiskMain() {}

    /** Runs one server. */
    public static void main(String[] args) {
        System.setProperty("logback.configurationFile", "logback.xml"); // instead of logback-test.xml
        KvStoreMain.run(args, StallingDiskMain::parts);
    }

    private static KvServer.Parts parts(ServerSettings settings) {
        return new KvServer.Parts(
                new KvStateMachine(), new StallingDisk(new NioDisk(settings.data()), switchOf(settings.data())));
    }

    /** Returns the file that stalls the disk of this data directory. */
    static Path switchOf(Path data) {
        return data.resolveSibling(data.getFileName() + ".stall");
    }
}
