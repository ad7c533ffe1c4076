package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scans of a table that begin in {@link RaftNode#read}. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AbandonedScanTest {

    private static final Codec<Long> LONG = Codec.int64();
    private static final Protocol<Long, Long, Long, Long> PROTOCOL = new Protocol<>(LONG, LONG, LONG, LONG);

    private static final class Numbers extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);

        Numbers() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Long number) {
            rows.put(number, number);
            return rows.range().keys().count();
        }

        @Override
        protected Long read(Long key) {
            return rows.get(key).orElse(0L);
        }
    }

    private final Numbers numbers = new Numbers();
    private final LocalNetwork network = new LocalNetwork(1);
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    private final RaftNode node = RaftNode.builder()
            .cluster("scans")
            .id(1)
            .member(1, "n1")
            .stateMachine(numbers)
            .storage(new MemoryStorage())
            .transport(network.transport())
            .build();

    @BeforeEach
    void start() {
        node.start();
        node.awaitLeader().join();
        add(1);
        add(2);
    }

    @AfterEach
    void stop() {
        mayReturn.complete(null);
        node.close();
        network.close();
    }

    private long add(long number) {
        return PROTOCOL.client(node).propose(number).join();
    }

    @Test
    void aStreamThatAReadHasReturnedStaysReadable() {
        var read = node.read(ReadPolicy.LOCAL, () -> numbers.rows.range().keys());
        var keys = read.join();

        read.cancel(true);

        assertThat(keys).containsExactly(1L, 2L);
    }

    @Test
    void theScanOfACancelledReadThrowsOnAnyThreadButTheNextCommandsDoesNot() {
        CompletableFuture<Iterator<?>> begun = new CompletableFuture<>();
        var read = node.read(ReadPolicy.LOCAL, () -> {
            begun.complete(numbers.rows.range().iterator());
            mayReturn.join();
            return true;
        });
        Iterator<?> scan = begun.join();
        assertThat(scan.next()).isNotNull();

        read.cancel(false);
        Throwable thrown = catchThrowable(scan::next);
        mayReturn.complete(null);

        assertThat(thrown).isInstanceOf(CancellationException.class);
        assertThat(add(3)).isEqualTo(3);
    }
}
