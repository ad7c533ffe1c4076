package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands wait while the disk is behind. */
final class SlowHostDiskTest {

    private static final int CACHE_BYTES = 1 << 20;
    private static final int FILLING_BYTES = CACHE_BYTES * 45 / 100;
    private static final int FILLING_GROUPS = 5;

    @AutoClose
    private final Hosts hosts = new Hosts();

    private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    @Test
    @Tag("long")
    void aBurstThatExceedsTheCacheIsNotRefused() {
        hosts.config.logCacheBytes(CACHE_BYTES);
        hosts.settings = builder -> builder.storage(gated(new MemoryHostStorage()));
        hosts.start(1).create(0, List.of(Hosts.member(1))).join();
        for (int i = 0; i < 100; i++) {
            hosts.add(0, 1); // cheap commands open the leader's window
        }
        RaftNode node = hosts.leader(0);
        disk = new CompletableFuture<>();
        List<CompletableFuture<Applied>> commands;
        try {
            commands = Stream.generate(() -> node.propose(new byte[FILLING_BYTES]))
                    .limit(12)
                    .toList();

            eventually(() -> assertThat(node.metrics().queues().queueDelay()).isPositive());
        } finally {
            disk.complete(null);
        }
        assertThat(commands).allSatisfy(command -> assertThat(command).succeedsWithin(Duration.ofSeconds(10)));
    }

    @Test
    void aCommandWaitsBehindTheEntriesOfOtherGroups() {
        hosts.config.logCacheBytes(CACHE_BYTES);
        hosts.settings = builder -> builder.storage(gated(new MemoryHostStorage()));
        RaftHost host = hosts.start(1);
        for (int group = 0; group <= FILLING_GROUPS; group++) {
            host.create(group, List.of(Hosts.member(1))).join();
            hosts.add(group, 1);
        }
        RaftNode waiting = host.group(FILLING_GROUPS);
        disk = new CompletableFuture<>();
        CompletableFuture<Applied> command;
        try {
            for (int group = 0; group < FILLING_GROUPS; group++) {
                RaftNode node = host.group(group);
                var _ = node.propose(new byte[FILLING_BYTES]);
                eventually(() -> assertThat(node.metrics().log().writtenBytes()).isGreaterThan(FILLING_BYTES));
            }

            command = waiting.propose(new byte[] {1});

            eventually(() -> assertThat(waiting.metrics().queues().queueDelay()).isPositive());
            assertThat(command).isNotDone();
        } finally {
            disk.complete(null);
        }
        assertThat(command).succeedsWithin(Duration.ofSeconds(10));
    }

    private HostStorage gated(HostStorage storage) {
        return (HostStorage) Proxy.newProxyInstance(
                HostStorage.class.getClassLoader(), new Class<?>[] {HostStorage.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(storage, arguments);
                    return result instanceof Storage group ? gated(group) : result;
                });
    }

    private Storage gated(Storage group) {
        return new ForwardingStorage(group) {
            @Override
            public void sync() {
                disk.join();
                super.sync();
            }
        };
    }
}
