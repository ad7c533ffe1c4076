package io.balsa.raft.testkit.membership;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Timers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes to and reads the {@link Journal}. Every result is a position in the journal, so the history is linearizable
 * exactly if no result precedes one that was returned before its call (R1), and each write is where it was reported (R6).
 */
final class Clients {

    private record Write(String line, int position, long index) {}

    private final Cluster cluster;
    private final Draws draws;
    private final List<Write> acknowledged = new ArrayList<>();
    private int latestPosition;
    private int calls;
    private boolean stopped;

    Clients(Cluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws("clients");
    }

    void start() {
        cluster.world.in(draws.between(0, Template.TIMEOUT), () -> {
            List<Machine> running = cluster.machines(Machine::isUp);
            if (!stopped && !running.isEmpty()) {
                Machine any = running.get(draws.nextInt(running.size()));
                Machine target = draws.chance(0.7) ? cluster.leader().orElse(any) : any;
                if (draws.chance(0.6)) {
                    var unused = write(target);
                } else {
                    read(target);
                }
            }
            if (!stopped) {
                start();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    CompletableFuture<?> write(Machine target) {
        String line = "write " + ++calls + " " + Timers.suffix(cluster.world.nowNanos(), draws.between(1, 2000), 1);
        int earliest = latestPosition + 1;
        return target.node().propose(line.getBytes(StandardCharsets.UTF_8)).thenAccept(applied -> {
            int position = ByteBuffer.wrap(applied.result()).getInt();
            acknowledged.add(new Write(line, position, applied.index()));
            onResult(Seen.WRITE, position, earliest);
        });
    }

    private void read(Machine target) {
        int earliest = latestPosition;
        List<String> lines = target.process().journal.lines;
        ReadPolicy policy = cluster.template.config().leaseReads() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
        var unused = target.node().read(policy, lines::size).thenAccept(size -> onResult(Seen.READ, size, earliest));
    }

    private void onResult(Seen call, int position, int earliest) {
        if (position < earliest) {
            cluster.fail(new Violation("R1", "a " + call + " returns position " + position + ", before " + earliest));
        }
        latestPosition = Math.max(latestPosition, position);
        cluster.count(call);
    }

    /** A forced membership keeps only the writes that its survivor has. */
    void forgetAfter(long index) {
        acknowledged.removeIf(write -> write.index > index);
        latestPosition = acknowledged.stream().mapToInt(Write::position).max().orElse(0);
    }

    void requireWritesOn(Machine machine) {
        List<String> lines = machine.process().journal.lines;
        for (Write write : acknowledged) {
            if (lines.size() < write.position || !lines.get(write.position - 1).equals(write.line)) {
                throw new Violation("R6", machine + " lacks the acknowledged " + write);
            }
        }
    }
}
