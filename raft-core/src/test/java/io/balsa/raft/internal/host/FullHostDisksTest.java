package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts that lack disk space. */
final class FullHostDisksTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final Hosts hosts = new Hosts();

    private final Set<Long> full = ConcurrentHashMap.newKeySet();
    private final Set<Long> askedForSpace = ConcurrentHashMap.newKeySet();

    @Test
    @Tag("long")
    void aLeaderRefusesCommandsWhileBothFollowersAreFull() {
        hosts.settings = builder -> builder.storage(limited(hosts.running.size() + 1));
        hosts.startThree(1);
        hosts.add(0, 1);
        RaftNode leader = hosts.leader(0);
        long leaderId = hosts.leaderId(0);
        hosts.running.keySet().stream().filter(id -> id != leaderId).forEach(full::add);

        hosts.add(0, 1); // a replica notices a full disk when it writes
        eventually(() -> assertThat(leader.health().problems())
                .filteredOn(problem -> problem.sentence().endsWith("its disk is full"))
                .hasSize(2));

        assertLacksSpace(leader.propose(new byte[] {1}));
        assertThat(leader.readIndex()).succeedsWithin(TIMEOUT);
        full.clear();
        hosts.awaitQuiescence();
        assertThat(leader.propose(new byte[] {1})).succeedsWithin(TIMEOUT);
    }

    @Test
    void aRefusedLargeCommandMakesTheHostFreeSpace() {
        RaftConfig config = RaftConfig.builder().maxCommandBytes(8 << 20).build();
        hosts.settings = builder -> builder.config(config).storage(limited(hosts.running.size() + 1));
        hosts.startThree(1);
        hosts.add(0, 1);
        long leaderId = hosts.leaderId(0);

        assertLacksSpace(hosts.leader(0).propose(new byte[8 << 20]));

        assertThat(askedForSpace).containsExactly(leaderId);
        assertThat(hosts.host(leaderId).health().has(RaftHealth.Kind.DISK_FULL)).isTrue();
    }

    private static void assertLacksSpace(CompletableFuture<?> proposal) {
        assertThat(proposal)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.DISK_FULL));
    }

    private HostStorage limited(long id) {
        HostStorage storage = new MemoryHostStorage();
        return (HostStorage) Proxy.newProxyInstance(
                HostStorage.class.getClassLoader(), new Class<?>[] {HostStorage.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("onSpaceNeeded")) {
                        askedForSpace.add(id);
                    }
                    Object result = method.invoke(storage, arguments);
                    return result instanceof Storage group ? limited(group, id) : result;
                });
    }

    private Storage limited(Storage group, long id) {
        return new ForwardingStorage(group) {
            @Override
            public boolean hasRoom() {
                return !full.contains(id);
            }

            @Override
            public long usableBytes() {
                return 5 << 20;
            }
        };
    }
}
