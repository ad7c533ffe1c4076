package io.balsa.raft.transport.http.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import org.junit.jupiter.api.Test;

class KnownStoresTest {

    private final KnownStores stores = new KnownStores();

    @Test
    void aLostStoreIsNoticedAfterAnyNumberOfPeers() {
        for (long peer = 1; peer <= 2000; peer++) {
            assertThat(stores.recordAndDetectChange(new NodeIdentity("shop", NodeId.of(peer), 1)))
                    .isFalse();
        }

        boolean changed = stores.recordAndDetectChange(new NodeIdentity("shop", NodeId.of(2000), 2));

        assertThat(changed).isTrue();
    }
}
