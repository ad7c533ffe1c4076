package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa host spread}: plans from the current memberships, moves replicas, and plans again until nothing remains. */
@Command(
        name = "spread",
        description = "Spreads replicas evenly over the hosts, to fill new hosts or to empty old ones, and then"
                + " balances the leaders. No group loses a voter. If it is interrupted, repeat it.")
final class SpreadCommand extends BulkCommand {

    private static final int MAX_PARALLEL = 64;
    private static final int MAX_ROUNDS = 5;

    @Option(
            names = "--add",
            paramLabel = "ID=ADDRESS,...",
            description =
                    "Running hosts that have no voter yet, with their peer addresses. Name them in --cluster too.")
    private @Nullable String add;

    @Option(
            names = "--empty",
            paramLabel = "ID,...",
            description = "Hosts that give up all replicas. They may be dead.")
    private @Nullable String empty;

    @Option(names = "--replicas", paramLabel = "N", description = "Give each group at least this many voters.")
    private int replicas = 1;

    @Option(names = "--parallel", paramLabel = "N", description = "How many groups move at once (default: 4).")
    private int parallel = 4;

    @Option(names = "--dry-run", description = "Print every planned move, and change nothing.")
    private boolean dryRun;

    private final Set<Integer> moved = new HashSet<>();
    private final SortedMap<Integer, String> failures = new TreeMap<>();
    private int failuresInARow;
    private int movesLeft;

    @Override
    public Integer call() throws CommandFailure, InterruptedException {
        if (replicas < 1 || parallel < 1 || parallel > MAX_PARALLEL) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--replicas must be at least 1, and --parallel from 1 to " + MAX_PARALLEL);
        }
        Hosts hosts = Hosts.find(options);
        List<Member> added = items(add).stream().map(hosts::member).toList();
        Set<Long> emptied = items(empty).stream()
                .map(id -> NodeId.of(Numbers.parseLong(id)).value())
                .collect(Collectors.toCollection(TreeSet::new));
        SpreadPlan plan = new SpreadPlan(hosts, added, emptied, replicas);
        plan.requireKnownHosts();
        plan.warnings().forEach(this::warn);
        if (dryRun) {
            print(plan.json(), plan.lines());
            return ExitCode.OK;
        }
        plan.summary().forEach(this::warn);
        for (int round = 0; round < MAX_ROUNDS && failures.isEmpty() && !plan.isDone(); round++) {
            execute(hosts, plan, emptied);
            plan = new SpreadPlan(hosts, added, emptied, replicas);
        }
        return finish(hosts, plan);
    }

    private static List<String> items(@Nullable String list) {
        return list == null ? List.of() : Lists.parse(list);
    }

    private void execute(Hosts hosts, SpreadPlan plan, Set<Long> emptied) throws InterruptedException {
        List<Placement.Move> steps = new ArrayList<>(plan.deletions());
        steps.addAll(plan.moves());
        Map<Integer, List<Placement.Move>> byGroup = steps.stream()
                .collect(Collectors.groupingBy(Placement.Move::group, LinkedHashMap::new, Collectors.toList()));
        Duration timeout = options.timeout(Hosts.DEFAULT_TIMEOUT);
        Function<Placement.Move, Mover> movers =
                move -> new Mover(hosts, move, plan.address(move.to().orElse(0)), emptied, timeout);
        movesLeft = byGroup.size();
        ExecutorService workers = Executors.newFixedThreadPool(parallel);
        try {
            List<Future<?>> results = new ArrayList<>();
            byGroup.forEach((group, moves) -> results.add(workers.submit(() -> move(group, moves, movers))));
            for (Future<?> result : results) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof HttpCallException denied ? denied : new IllegalStateException(e.getCause());
        } finally {
            workers.shutdownNow();
        }
    }

    /** A group's moves run one after another. */
    private boolean move(int group, List<Placement.Move> moves, Function<Placement.Move, Mover> movers)
            throws InterruptedException {
        if (hasGivenUp()) {
            return false;
        }
        try {
            for (Placement.Move move : moves) {
                movers.apply(move).run();
            }
            succeed(group);
            return true;
        } catch (CommandFailure e) {
            fail(group, String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** One broken group does not stop the others, but a broken host would make each of them wait in vain. */
    private synchronized boolean hasGivenUp() {
        return failuresInARow > 1;
    }

    private synchronized void succeed(int group) {
        moved.add(group);
        failuresInARow = 0;
        progress("groups to move: " + --movesLeft);
    }

    private synchronized void fail(int group, String reason) {
        failures.put(group, reason);
        failuresInARow++;
        movesLeft--;
    }

    private synchronized int finish(Hosts hosts, SpreadPlan rest) throws InterruptedException {
        Tally tally = new Tally();
        tally.succeed(moved.size());
        rest.unusedLearners().ifPresent(this::warn);
        if (rest.isDone()) {
            HostCommands.balance(hosts).errors().forEach(error -> tally.error("balancing the leaders: " + error));
        } else {
            tally.error(rest.moves().size() + " moves and " + rest.deletions().size()
                    + " deletions remain; repeat the command to resume");
            failures.forEach(tally::fail);
        }
        return report("changed the replicas of", tally);
    }
}
