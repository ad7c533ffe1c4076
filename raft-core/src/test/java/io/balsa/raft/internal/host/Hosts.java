package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Hosts on real threads, a local network and memory. Each group sums its one-byte commands. */
final class Hosts implements AutoCloseable {

    static final byte THROW = -1; // an error that stops the faulty host's replica
    static final byte BLOCK = -2;
    static final byte BUG_ON_ONE = -3;
    static final byte BUG_ON_ALL = -4;
    static final List<Member> THREE =
            LongStream.of(1, 2, 3).mapToObj(Hosts::member).toList();

    final LocalNetwork network = new LocalNetwork(1);
    final Map<Long, RaftHost> running = new ConcurrentSkipListMap<>();
    final Map<Long, MemoryHostStorage> stores = new TreeMap<>();
    final CountDownLatch unblocked = new CountDownLatch(1);
    final RaftConfig.Builder config = RaftConfig.builder()
            .electionTimeout(Timeouts.ABOVE_PAUSES)
            .silenceThreshold(Timeouts.ABOVE_PAUSES)
            .heartbeatInterval(Duration.ofMillis(20));
    Consumer<RaftHost.Builder> settings = builder -> {};
    volatile long faultyHost;

    static Member member(long id) {
        return Member.of(id, "host" + id);
    }

    RaftHost start(long id) {
        RaftHost.Builder builder = RaftHost.builder()
                .cluster("shop")
                .id(id)
                .storage(stores.computeIfAbsent(id, host -> new MemoryHostStorage()))
                .transport(network.transport())
                .config(config.build())
                .stateMachines(group -> new Sum(id));
        settings.accept(builder);
        RaftHost host = builder.build();
        running.put(id, host);
        host.start();
        return host;
    }

    /** Starts three hosts with the groups from 0, and waits until they are quiescent. */
    void startThree(int groups) {
        THREE.forEach(member -> start(member.id().value()));
        IntStream.range(0, groups)
                .boxed()
                .flatMap(group -> running.values().stream().map(host -> host.create(group, THREE)))
                .toList()
                .forEach(CompletableFuture::join);
        awaitQuiescence();
    }

    RaftHost host(long id) {
        return running.get(id);
    }

    void awaitQuiescence() {
        eventually(() -> assertThat(running.values())
                .extracting(RaftHost::status)
                .allMatch(status -> status.quiescent() == status.groups() - status.stopped()));
    }

    RaftNode leader(int group) {
        AtomicReference<RaftNode> found = new AtomicReference<>();
        eventually(() -> {
            List<RaftNode> leaders = running.values().stream()
                    .filter(host -> host.groups().contains(group))
                    .map(host -> host.group(group))
                    .filter(node -> node.status().isLeader())
                    .toList();
            assertThat(leaders).hasSize(1);
            found.set(leaders.get(0));
        });
        return found.get();
    }

    long leaderId(int group) {
        return leader(group).identity().node().value();
    }

    int add(int group, int amount) {
        return leader(group).propose(new byte[] {(byte) amount}).join().result()[0];
    }

    static void eventually(Runnable assertion) {
        await().untilAsserted(assertion::run);
    }

    @Override
    public void close() {
        unblocked.countDown();
        running.values().forEach(RaftHost::close);
        network.close();
    }

    private final class Sum implements StateMachine {

        private final long host;
        private int sum;

        Sum(long host) {
            this.host = host;
        }

        @Override
        public byte[] apply(Command command) {
            byte amount = command.data()[0];
            if (amount == THROW && host == faultyHost) {
                throw new InternalError("a bug");
            }
            if (amount == BUG_ON_ALL || (amount == BUG_ON_ONE && host == faultyHost)) {
                sum += 100;
                throw new IllegalStateException("a bug");
            }
            if (amount == BLOCK) {
                block();
            }
            sum += Math.max(0, amount);
            return new byte[] {(byte) sum};
        }

        private void block() {
            try {
                unblocked.await();
            } catch (InterruptedException e) {
                throw new AssertionError("a shared thread was interrupted", e);
            }
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            int captured = sum;
            return Optional.of(out -> out.write(captured));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = in.read();
        }
    }
}
