package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.transport.http.HttpTransport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("FootprintTest: A server's queue limits")
class FootprintTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest(name = "{0} MiB")
    @ValueSource(longs = {16, 64, 192, 256, 1024, 4096, 65536})
    @DisplayName("are valid for any heap")
    void areValid(long heap) {
        Footprint footprint = Footprint.ofHeap(heap * MIB);

        assertThatCode(() -> footprint
                        .limit(HttpTransport.builder())
                        .listen("127.0.0.1:0")
                        .build())
                .doesNotThrowAnyException();
        assertThat(footprint.requestBytes()).isGreaterThan(KvCodec.MAX_VALUE_BYTES);
    }

    @Test
    @DisplayName("total little more than half of a small heap, even with two stalled followers")
    void totalAboutHalfOfASmallHeap() {
        long heap = 64 * MIB;
        Footprint footprint = Footprint.ofHeap(heap);
        RaftConfig config = RaftConfig.builder()
                .memoryBudget(heap / 3)
                .maxCommandBytes(KvCodec.MAX_COMMAND_BYTES)
                .build();

        long queues = 2 * 2 * footprint.shareBytes(); // two lanes for each of two followers
        long all = config.maxPendingBytes()
                + 2 * config.maxInflightBytes()
                + config.maxInboxBytes()
                + config.logCacheBytes()
                + queues
                + 3L * footprint.requestBytes();

        assertThat(all).isLessThanOrEqualTo(heap * 6 / 10);
    }
}
