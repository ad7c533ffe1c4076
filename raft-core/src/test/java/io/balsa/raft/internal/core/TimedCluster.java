package io.balsa.raft.internal.core;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** The survivors of a dead leader, on virtual time. A message takes one tick, and each server's syncs take a time of their own. */
final class TimedCluster {

    static final int TICKS_PER_TIMEOUT = 50;

    private final List<TestServer> servers = new ArrayList<>();
    private final List<Disk> disks = new ArrayList<>();
    private int ticks;

    /** A sync covers only the writes that were pending when it began. */
    private final class Disk {
        private final TestServer server;
        private final int syncTicks;
        private int writes;
        private int doneTick;

        Disk(TestServer server, int syncTicks) {
            this.server = server;
            this.syncTicks = syncTicks;
        }

        void tick() {
            if (writes > 0 && ticks >= doneTick) {
                server.sync(writes);
                writes = 0;
            }
            if (writes == 0) {
                writes = server.pendingWrites();
                doneTick = ticks + (server.needsSync() ? syncTicks : 0);
            }
        }
    }

    /** @param syncTimeouts the time of a sync for servers 1, 2 and so on, in election timeouts and separated by spaces */
    TimedCluster(Setup setup, String syncTimeouts, long seed) {
        SplittableRandom seeds = new SplittableRandom(seed);
        for (String timeouts : syncTimeouts.split(" ", -1)) {
            TestServer server = setup.server(servers.size() + 1);
            server.restartWithSeed(seeds.nextLong());
            servers.add(server);
            disks.add(new Disk(server, (int) (Double.parseDouble(timeouts) * TICKS_PER_TIMEOUT)));
        }
    }

    List<TestServer> servers() {
        return servers;
    }

    int ticks() {
        return ticks;
    }

    /** Runs until a leader has committed an entry. */
    TestServer awaitLeader(int maxTimeouts) {
        runUntil(() -> leader().isPresent(), maxTimeouts);
        return leader().orElseThrow(() -> new AssertionError("no leader after " + maxTimeouts + " election timeouts"));
    }

    private Optional<TestServer> leader() {
        return servers.stream()
                .filter(server ->
                        server.core().role() == RaftRole.LEADER && server.core().commitIndex() > 0)
                .findAny();
    }

    void runUntil(BooleanSupplier condition, int maxTimeouts) {
        for (int end = ticks + maxTimeouts * TICKS_PER_TIMEOUT; ticks < end && !condition.getAsBoolean(); ticks++) {
            List<Message> sent = new ArrayList<>();
            for (TestServer server : servers) {
                sent.addAll(server.takeSent());
                server.advanceTime(ELECTION_TIMEOUT / TICKS_PER_TIMEOUT);
                server.completeLoads();
            }
            for (Message message : sent) {
                if (message.to().value() <= servers.size()) {
                    servers.get((int) message.to().value() - 1).receive(message);
                }
            }
            disks.forEach(Disk::tick);
        }
    }
}
