package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.waiting.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa host}: operations on all groups of a host. */
@Command(
        name = "host",
        description = "Balances, drains, fills, empties and replaces multi-group hosts.",
        subcommands = {
            HostCommands.Balance.class,
            HostCommands.Drain.class,
            HostCommands.Undrain.class,
            SpreadCommand.class,
            RejoinHostCommand.class,
            ReplaceHostCommand.class
        })
public final class HostCommands {

    private static final int MAX_ROUNDS = 100;
    private static final long PAUSE_MILLIS = 200;

    /** How long failed transfers are retried while no leader moves. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private HostCommands() {}

    /** Lets the hosts learn the results of a round. */
    static void pause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }

    /** Balances the running hosts. The tally's errors name the hosts that could not take over. */
    static Tally balance(Hosts hosts) throws InterruptedException {
        return untilSettled(
                hosts.waits(), round -> hosts.running().values().forEach(host -> round.add(host.balanceLeaders())));
    }

    /** Drains a host. The tally has an error unless the host leads no group at the end. */
    static Tally drain(HostClient host, Waits waits) throws InterruptedException {
        return untilSettled(waits, round -> {
            round.add(host.drain());
            int leaders = host.status().path("totals").path("leaders").asInt();
            if (leaders > 0) {
                round.error("the host still leads " + leaders + (leaders == 1 ? " group" : " groups"));
            }
        });
    }

    /** Repeats transfers until a round finds nothing to do. Only the last round's failures count. */
    private static Tally untilSettled(Waits waits, Consumer<Tally> transfers) throws InterruptedException {
        int moved = 0;
        long movedNanos = System.nanoTime();
        try (Waits.Wait wait = waits.begin()) {
            wait.explain("leadership has not settled");
            for (int round = 1; ; round++) {
                pause(); // before the first round too: the news of a recent drain or undrain takes a heartbeat
                Tally tally = new Tally();
                tally.succeed(moved);
                transfers.accept(tally);
                if (tally.succeeded() > moved) {
                    moved = tally.succeeded();
                    movedNanos = System.nanoTime();
                } else if (tally.errors().isEmpty() || System.nanoTime() - movedNanos >= PATIENCE.toNanos()) {
                    return tally;
                }
                if (round == MAX_ROUNDS) {
                    tally.error("leadership has not settled after " + MAX_ROUNDS + " rounds");
                    return tally;
                }
            }
        }
    }

    @Command(name = "balance", description = "Spreads leaders evenly over the running hosts that are not draining.")
    static final class Balance extends BulkCommand {

        @Override
        public Integer call() throws CommandFailure, InterruptedException {
            Hosts hosts = Hosts.find(options);
            Tally tally = balance(hosts);
            hosts.errors().forEach(error -> tally.error("skipped a host: " + error));
            hosts.running().forEach((id, host) -> {
                if (host.status().path("totals").path("draining").asBoolean(false)) {
                    warn("skipped host " + id + ": it is draining; 'host undrain " + id + "' includes it again");
                }
            });
            return report("moved the leader of", tally);
        }
    }

    @Command(
            name = "drain",
            description =
                    "Moves all leaders off a host, and excludes it from balancing until 'undrain' or its restart.")
    static final class Drain extends BulkCommand {

        @Parameters(index = "0", paramLabel = "ID", description = "The host.")
        private long id;

        @Override
        public Integer call() throws CommandFailure, InterruptedException {
            return report("moved the leader of", drain(Hosts.find(options).require(id), options.waits()));
        }
    }

    @Command(name = "undrain", description = "Includes a drained host in balancing again.")
    static final class Undrain extends BulkCommand {

        @Parameters(index = "0", paramLabel = "ID", description = "The host.")
        private long id;

        @Override
        public Integer call() throws CommandFailure {
            Hosts.find(options).require(id).endDrain();
            print(Map.of("draining", false), "host " + id + " accepts leaders again; run 'host balance'");
            return ExitCode.OK;
        }
    }
}
