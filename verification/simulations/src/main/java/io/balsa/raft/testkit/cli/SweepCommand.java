package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.plan.OversizeProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.sweep.FloorSweep;
import io.balsa.raft.testkit.sweep.Sweep;
import io.balsa.raft.testkit.sweep.SweepResult;
import io.balsa.raft.testkit.world.RunResult;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sweep}: runs many seeds and checks their total coverage. */
@Command(name = "sweep", description = "Run many seeds, count events, and check the coverage floors.")
final class SweepCommand implements Callable<Integer> {

    /** The range of random first seeds. It begins where seeds can have oversized commands. */
    private static final long RANDOM_SEEDS = 1L << 40;

    @Option(names = "--from", paramLabel = "SEED", description = "The first seed. Default: random, and printed.")
    private Optional<Long> from = Optional.empty();

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Number of seeds. The coverage floors are set for 2000 seeds, and scaled to this number."
                    + " While a floor is missed, up to twice as many seeds follow. Default: ${DEFAULT-VALUE}.")
    private long count;

    @Option(names = "--threads", paramLabel = "T", description = "Number of parallel runs. Default: one per CPU.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--stop-at-first", description = "Stop at the first seed that fails.")
    private boolean stopAtFirst;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description =
                    "Start no seeds after this time, except to reach a floor; floors are scaled to the seeds that ran in time.")
    private Optional<Long> minutes = Optional.empty();

    @Option(names = "--verbose", description = "Print a line for each seed.")
    private boolean verbose;

    @Mixin
    private HostsOption hosts = new HostsOption();

    @Option(names = "--timed", description = "Run only the seeds with timed state machines, which is every seventh.")
    private boolean timed;

    @Option(
            names = "--oversized",
            description = "Run only the seeds with oversized commands, which is every fifth from 10^15 on.")
    private boolean oversized;

    @Mixin
    private PlanOption cluster = new PlanOption();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    SweepCommand() {}

    @Override
    public Integer call() {
        if (hosts.isSet()) {
            cluster.rejectForHosts();
        }
        if (oversized && (timed || cluster.planOf(0).has(Trait.SELF_MANAGED))) {
            throw new IllegalArgumentException("--oversized cannot be combined with --timed or " + PlanOption.NAME);
        }
        PrintWriter out = spec.commandLine().getOut();
        long first = from.orElseGet(
                () -> OversizeProfile.FIRST_SEED + Math.floorMod(new SecureRandom().nextLong(), RANDOM_SEEDS));
        Sweep.Request request = new Sweep.Request(
                first,
                count,
                threads,
                stopAtFirst,
                minutes.map(TimeUnit.MINUTES::toNanos).orElse(Long.MAX_VALUE));
        out.printf(
                Locale.ROOT,
                "%d seeds from %d on, on %d threads (sweep --from %d --count %d%s)%n",
                count,
                first,
                threads,
                first,
                count,
                (hosts.isSet() ? hosts.text() : PlanOption.textFor(cluster.planOf(first)))
                        + (timed ? " --timed" : "")
                        + (oversized ? " --oversized" : ""));
        out.println(VersionInfo.line());
        out.flush();
        Progress progress = new Progress(spec.commandLine().getErr(), count);
        Sweep.Listener listener = listener(out, progress);
        Sweep.Engine engine = seed -> run(seedOf(first, seed - first));
        SweepResult result = FloorSweep.run(request, engine, listener);
        progress.clear();
        report(out, result);
        return result.verdict().exitCode();
    }

    private long seedOf(long first, long number) {
        if (oversized) {
            return OversizeProfile.seed(first, number);
        }
        return timed ? Plan.timedSeed(first, number) : first + number;
    }

    private RunResult run(long seed) {
        return hosts.isSet() ? hosts.runOf(seed, Optional.empty()).run() : new LibraryRun(cluster.planOf(seed)).run();
    }

    private Sweep.Listener listener(PrintWriter out, Progress progress) {
        return new Sweep.Listener() {

            @Override
            public void onRun(RunResult result) {
                if (verbose) {
                    progress.clear();
                    out.println(Findings.line(result));
                    out.flush();
                }
            }

            @Override
            public void onFailure(Failure failure) {
                progress.clear();
                out.print(hosts.isSet() ? Findings.ofHosts(failure, hosts) : Findings.of(failure));
                out.flush();
            }

            @Override
            public void onProgress(SweepResult soFar) {
                progress.show(soFar);
            }

            @Override
            public void onFurtherSeeds(SweepResult soFar, long further) {
                progress.clear();
                out.println("running " + further + " further seeds for " + String.join("; ", soFar.missedFloors()));
                out.flush();
            }
        };
    }

    private static void report(PrintWriter out, SweepResult result) {
        out.println();
        out.print(result.coverage().table(result.seeds()));
        out.println();
        for (Failure failure : result.failures()) {
            out.println("failed: seed " + failure.seed() + ", "
                    + failure.violation().getMessage());
        }
        if (result.further().seeds() > 0) {
            out.println("The table leaves out " + result.further().seeds()
                    + " further seeds, whose events also count towards its floors.");
        }
        result.shortfalls().forEach(missed -> out.println("missed: " + missed));
        out.println(result.verdict() + ": " + result.summary());
        out.flush();
    }
}
