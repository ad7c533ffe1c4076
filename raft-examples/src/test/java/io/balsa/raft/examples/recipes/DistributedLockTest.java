package io.balsa.raft.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.recipes.Servers.Server;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("A distributed lock")
class DistributedLockTest {

    private static final int LEASE = 3;

    @AutoClose
    private final Servers<Locks> servers = new Servers<>(Locks::new);

    @Test
    @DisplayName("is held by one client at a time, until it is given back")
    void excludes() {
        DistributedLock alice = lockOf("alice", servers.leader());
        DistributedLock bob = lockOf("bob", servers.follower());

        long first = take(alice);
        assertThat(bob.acquire().join()).isEmpty();
        bob.release().join(); // it is not his
        assertThat(alice.acquire().join()).hasValue(first);

        alice.release().join();
        assertThat(take(bob)).isGreaterThan(first);
    }

    @Test
    @DisplayName(
            "of a client that died is free after its lease; if that client was only asleep, its writes are refused")
    void expires() {
        DistributedLock sleeper = lockOf("sleeper", servers.follower());
        DistributedLock other = lockOf("other", servers.follower());
        FencedRegister shared = new FencedRegister();
        long old = take(sleeper);
        assertThat(shared.write(old, "by the sleeper")).isTrue();

        passTime(LEASE);
        assertThat(other.acquire().join()).as("within the lease").isEmpty();
        passTime(1);
        long fresh = take(other);

        assertThat(shared.write(fresh, "by the other")).isTrue();
        assertThat(shared.write(old, "by the sleeper, who believes to have the lock"))
                .isFalse();
        assertThat(shared.read()).isEqualTo("by the other");
        assertThat(sleeper.acquire().join())
                .as("what the sleeper learns when it asks")
                .isEmpty();
    }

    @Test
    @DisplayName("stays with a client that renews it, for however long")
    void isRenewed() {
        DistributedLock busy = lockOf("busy", servers.follower());
        long token = take(busy);

        for (int i = 0; i < 3; i++) {
            passTime(LEASE);
            assertThat(busy.acquire().join()).hasValue(token);
        }
    }

    @Test
    @DisplayName("is still held when the leader of the cluster is lost")
    void survivesLeader() {
        DistributedLock alice = lockOf("alice", servers.follower());
        long token = take(alice);

        servers.stop(servers.leader());

        DistributedLock bob = lockOf("bob", servers.leader());
        assertThat(afterElection(bob)).isEmpty();
        assertThat(afterElection(alice)).hasValue(token);
    }

    @Test
    @DisplayName("is found free some time after the server of its holder died, which led the cluster and its clock")
    void expiresByClock() {
        Server<Locks> dying = servers.leader();
        Server<Locks> surviving = servers.follower();
        long token = take(lockOf("dying", dying));
        DistributedLock heir = lockOf("heir", surviving);

        servers.stop(dying);

        Server<Locks> next = servers.leader();
        LogClock clock = LogClock.start(next.node(), Duration.ofMillis(10));
        try (clock) {
            OptionalLong taken = await().ignoreExceptions()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> heir.acquire().get(), OptionalLong::isPresent);
            assertThat(taken.getAsLong()).isGreaterThan(token);
        }
    }

    private static DistributedLock lockOf(String client, Server<Locks> server) {
        return new DistributedLock(server.node(), "printer", client, LEASE);
    }

    private static long take(DistributedLock lock) {
        return lock.acquire().join().orElseThrow();
    }

    /** A server may not know the new leader yet; to ask again does no harm. */
    private static OptionalLong afterElection(DistributedLock lock) {
        return await().ignoreExceptions()
                .atMost(Duration.ofMinutes(1))
                .until(() -> lock.acquire().get(), any -> true);
    }

    private void passTime(int ticks) {
        for (int i = 0; i < ticks; i++) {
            servers.leader().node().propose(Locks.tick()).join();
        }
    }
}
