package io.balsa.raft.compatibility.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No log below library level 3 has time entries, so a replay cannot show that such a group gets none. */
@DisplayName("OldLevelTimeTest: Given a store of release 2 and an application that now uses log time, this build")
class OldLevelTimeTest {

    /** A result says whether the command had a time. */
    private static final class Clock implements TimedStateMachine {

        @Override
        public byte[] apply(Command command) {
            return Texts.bytes(command.time() > 0 ? "timed" : "untimed");
        }

        @Override
        public long nextDeadline() {
            return NO_DEADLINE;
        }

        @Override
        public void advance(long now) {}

        @Override
        public void restore(InputStream in) throws IOException {
            in.readAllBytes();
        }
    }

    @Test
    @DisplayName("starts log time only when a later level is activated")
    void startsLogTimeAtTheActivation(@TempDir Path directory) throws IOException {
        Archive.named("aa17bb19/memory-node").unpack(directory);
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster(ArchiveCluster.NAME)
                        .id(1)
                        .member(1, ArchiveCluster.addressOf(1))
                        .storage(FileStorage.open(ArchiveCluster.storeOf(directory, 1)))
                        .transport(network.transport())
                        .stateMachine(new Clock())
                        .build()) {
            node.start();
            ArchiveCluster.get(node.awaitLeader());

            List<String> before = Stream.generate(() -> ask(node)).limit(10).toList();
            ArchiveCluster.get(node.features().activate(new Levels(Levels.LATEST_LIBRARY, 1)));

            assertThat(before).as(ArchiveCheck.OTHER_ANSWERS + "at level 2").containsOnly("untimed");
            ArchiveCluster.await(() -> ask(node).equals("timed"));
        }
    }

    private static String ask(RaftNode node) {
        return Texts.text(ArchiveCluster.get(node.propose(Texts.bytes("time"))).result());
    }
}
