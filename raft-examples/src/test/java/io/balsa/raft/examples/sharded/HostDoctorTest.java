package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.remote.RaftClient;
import java.net.URI;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("HostDoctorTest: The doctor on hosts")
class HostDoctorTest {

    @AutoClose
    private final ShardCluster cluster = new ShardCluster();

    @Test
    void blocksARollingRestartDuringASnapshotTransfer() {
        cluster.config.snapshots(SnapshotConfig.builder()
                .trailingEntries(0)
                .chunkBytes(1 << 10)
                .bytesPerSecond(2 << 10)
                .build());
        cluster.start(1, 2, 3);
        cluster.create(2, 1, 2, 3);
        cluster.stop(3);
        try (RaftClient client = cluster.client()) {
            byte[] key = new byte[200 << 10];
            Arrays.fill(key, (byte) 'k');
            client.group(1).propose(key).join();
        }
        for (int id = 1; id <= 2; id++) {
            cluster.host(id).group(1).readIndex().join();
            cluster.balsa(0, "snapshot --group 1", id);
        }

        cluster.start(3);

        cluster.eventually(18, "doctor", "node 3");
        assertThat(cluster.balsa(25, "doctor --may-stop 2")).contains("group 1 would keep only [1]", "node 3");
        assertThat(cluster.host(3).group(1).health().ready()).isFalse();
        cluster.eventually(0, "doctor --may-stop 3", "SAFE_TO_STOP");
    }

    @Test
    void ignoresTheReplicasOfAHostThatMissedItsRemoval() {
        cluster.start(1, 2, 3, 4, 5);
        cluster.create(2, 1, 2, 3);
        cluster.stop(3);
        cluster.balsa(0, "host replace 3 4 " + cluster.peer(4));
        cluster.stop(2);
        cluster.balsa(0, "host replace 2 5 " + cluster.peer(5));

        cluster.start(3);

        cluster.eventually(22, "doctor", "host 3 has an obsolete replica of group 0");
        assertThat(cluster.balsa(0, "group list --problems")).contains("[1, 4, 5]", "host 3: its replica is obsolete");
        cluster.balsa(0, "doctor --may-stop 1,3");
        assertThat(cluster.balsa(25, "doctor --may-stop 1,4")).contains("would keep only [5]");
        assertThat(cluster.balsa(25, "doctor --may-stop 9")).contains("check the id");
    }

    @Test
    void findsAMistypedAddressBehindOpenConnections() {
        cluster.start(1, 2, 3, 4);
        cluster.create(1, 1, 2, 3);
        cluster.stop(4);

        cluster.balsa(0, "readdress --group 0 2 " + cluster.peer(4));

        cluster.eventually(24, "doctor", "still connected at its former address");
        cluster.eventually(25, "doctor --may-stop 3", "no working link");
        cluster.balsa(0, "readdress --group 0 2 " + cluster.peer(2));
        cluster.eventually(0, "doctor", "HEALTHY");
    }

    @Test
    void distinguishesAWrongAddressFromAPartition() {
        cluster.start(1, 2, 3);
        cluster.create(1, 1);
        cluster.stop(3);
        cluster.balsa(0, "group join 0 --host 2");

        cluster.balsa(0, "add --group 0 --learner 2 " + cluster.peer(3));

        cluster.eventually(
                24,
                "doctor",
                "node 2 runs, but has never been reached at "
                        + URI.create(cluster.peer(3)).getAuthority());
    }
}
