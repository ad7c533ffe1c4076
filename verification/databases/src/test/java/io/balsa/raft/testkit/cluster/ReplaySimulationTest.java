package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.oracle.TimeEntries;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.StoredEntries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Copies every server's disk at moments of a simulated run, and replays each copy with the real tool. The oracle judges the entries. The
 * restored stores then run in the simulator, whose ledger compares each result with the old cluster's. It is in this package to reach the run.
 */
@DisplayName("ReplaySimulationTest: A replay yields a prefix of the old log, or is refused")
class ReplaySimulationTest {

    private static final int MOMENTS = 3;

    private record Log(StoredState state, List<LogEntry> entries) {

        static Log of(Path store) {
            try (Storage storage = FileStorage.builder(new NioDisk(store))
                    .repairFromPeers(false)
                    .build()) {
                StoreInspection owner = StoreInspection.of(store);
                owner.close();
                StoredState state = storage.open(owner.identity(), owner.initialMembership());
                return new Log(
                        state,
                        StoredEntries.of(storage, state).stream()
                                .flatMap(run -> run.entries().stream())
                                .toList());
            }
        }

        List<LogEntry> between(long after, long last) {
            return entries.stream()
                    .filter(entry ->
                            entry.position().index() > after && entry.position().index() <= last)
                    .toList();
        }
    }

    @TempDir
    Path directory;

    private final Map<String, Integer> seen = new TreeMap<>();
    private int files;

    @Tag("long")
    @Test
    void fixedSeeds() throws IOException {
        sweep(LongStream.of(100, 117, 122));

        assertThat(seen).containsKeys("restored", "refused", "started");
    }

    @Tag("soak")
    @Test
    void randomSeeds() throws IOException {
        long from = Long.getLong("replay.from", 100);
        sweep(LongStream.range(from, from + Long.getLong("replay.seeds", 30)));

        assertThat(seen).containsKeys("restored", "refused", "started");
    }

    private void sweep(LongStream seeds) throws IOException {
        for (long seed : seeds.toArray()) {
            ClusterRun run = new ClusterRun(seed % 3 == 0 ? Plan.withWitness(seed) : Plan.of(seed));
            RunResult result = run.run(() -> check(run, new Random(seed)));
            if (result.violation().isPresent()) {
                throw new AssertionError("seed " + seed, result.violation().get());
            }
            Directories.delete(directory.resolve("seed"));
            System.out.println("after seed " + seed + ": " + seen);
        }
    }

    private void check(ClusterRun run, Random random) {
        List<Path> copies = new ArrayList<>();
        for (int i = 0; i < MOMENTS; i++) {
            run.world()
                    .in(
                            random.nextLong(run.plan().timing().chaosNanos()),
                            () -> run.servers()
                                    .forEach(server -> copies.add(server.diskFaults()
                                            .withoutFaults(
                                                    () -> save(server.disk().image())))));
        }
        run.world()
                .in(
                        run.plan().timing().chaosNanos() / 30,
                        () -> run.servers() // an early backup, which precedes the rollouts
                                .forEach(server -> server.node().ifPresent(node -> {
                                    var _ = node.snapshots().trigger();
                                })));
        run.runPhases();

        NavigableMap<Long, Path> backups = new TreeMap<>();
        for (Path copy : copies) {
            Path file = newPath();
            json(balsa("log", "snapshot", "export", file, "--data", copy))
                    .ifPresent(json -> backups.put(json.path("index").asLong(), file));
        }
        List<Path> committed = new ArrayList<>();
        for (Path copy : backups.isEmpty() ? List.<Path>of() : copies) {
            restore(run, copy, backups, random).ifPresent(committed::add);
        }
        run.workload().forkAt(run.oracle().committed()); // drops the clients' history, which can be checked only once
        run.forkAt(run.oracle().committed());
        committed.forEach(store -> start(run, store));
    }

    /** Returns the new store, if all its entries were committed. */
    private Optional<Path> restore(ClusterRun run, Path source, NavigableMap<Long, Path> backups, Random random) {
        Optional<Log> old = recover(source);
        long base = old.map(log -> log.state().base().index()).orElse(0L);
        long end = old.map(log -> log.state().last().index()).orElse(0L);
        List<Long> near = List.copyOf(backups.subMap(base, true, end, true).keySet());
        List<Long> choices = near.isEmpty() || random.nextInt(8) == 0 ? List.copyOf(backups.keySet()) : near;
        long backup = choices.get(random.nextInt(choices.size()));
        Optional<Long> target =
                random.nextBoolean() && end > backup ? Optional.of(random.nextLong(backup, end + 2)) : Optional.empty();
        Path store = newPath();
        List<Object> line =
                new ArrayList<>(List.of("restore", backups.get(backup), "--replay", source, "--data", store));
        line.addAll(List.of("--id", 1, "--address", "http://127.0.0.1:1"));
        target.ifPresent(index -> line.addAll(List.of("--to-index", index)));

        Result result = balsa(line.toArray());

        if (result.exitCode() != 0) {
            boolean continuesBackup = base <= backup
                    && backup < end
                    && backup <= target.orElse(end)
                    && target.orElse(end) <= end
                    && old.filter(log -> isCommitted(run, base, log.between(base, backup)))
                            .isPresent();
            if (continuesBackup) {
                assertThat(result.err()).containsAnyOf("no history id", "newest snapshot");
            }
            assertThat(store).doesNotExist();
            count("refused", true);
            count("refused: deposed leader", result.err().contains("later leader"));
            return Optional.empty();
        }
        JsonNode replay = json(result).orElseThrow().path("replay");
        long last = replay.path("lastIndex").asLong();
        Log restored = Log.of(store);
        List<LogEntry> entries = restored.between(backup, last);
        assertThat(restored.state().last().index()).isEqualTo(last + 1);
        assertThat(entries).hasSize((int) (last - backup));
        assertThat(last).isEqualTo(target.orElse(old.isPresent() ? end : last));
        assertThat(isCommitted(
                        run,
                        backup,
                        restored.between(backup, replay.path("committedIndex").asLong())))
                .as("the entries that %s calls committed", line)
                .isTrue();
        old.filter(log -> base <= backup).ifPresent(log -> assertThat(entries).isEqualTo(log.between(backup, last)));
        boolean isCommitted = isCommitted(run, backup, entries);
        count("restored", true);
        count("restored: a tail that was never committed", !isCommitted);
        count(
                "restored: from a witness",
                old.filter(log -> log.state().identity().witness()).isPresent());
        count("restored: deadlines", run.plan().has(Trait.TIMED) && !entries.isEmpty());
        count(
                "restored: joint membership",
                entries.stream()
                        .anyMatch(entry -> entry.kind() == EntryKind.MEMBERSHIP
                                && Membership.decode(entry.data()).isJoint()));
        count(
                "restored: activation",
                entries.stream()
                        .anyMatch(entry -> TimeEntries.isActivation(
                                EntryRun.of(entry), entry.position().index())));
        return isCommitted ? Optional.of(store) : Optional.empty();
    }

    private static boolean isCommitted(ClusterRun run, long after, List<LogEntry> entries) {
        return run.oracle().hasCommitted(after, entries);
    }

    /** The log that the node itself would find, if it would start without a repair. */
    private Optional<Log> recover(Path source) {
        try {
            return Optional.of(Log.of(save(new NioDisk(source))));
        } catch (StorageException e) {
            return Optional.empty();
        }
    }

    private void start(ClusterRun run, Path store) {
        SimulatedServer server = run.servers().get(0);
        long last = Log.of(store).state().last().index();
        SimulatedDisk disk = new SimulatedDisk("restored", server.diskFaults());
        try {
            disk.createDirectory();
            for (Path path : Directories.filesBelow(store)) {
                try (DiskFile file = disk.create(path.getFileName().toString())) {
                    file.writeAll(ByteBuffer.wrap(Files.readAllBytes(path)), 0);
                    file.force();
                }
            }
            disk.syncDirectory();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.runAsWitness(false);
        server.mount(disk, Plan.members(1, 0));
        run.nemesis().supervisor().restart(server);
        // Single steps, because the oracle does not know the time entries that follow the fork.
        long deadline = run.world().nowNanos() + 100 * run.plan().electionTimeoutMaxNanos();
        while (server.node().filter(node -> node.status().appliedIndex() < last).isPresent()) {
            assertThat(run.world().step() && run.world().nowNanos() < deadline)
                    .as("it applies its log")
                    .isTrue();
        }
        assertThat(run.nemesis().supervisor().violation())
                .as("the node that forked at %d", last)
                .isEmpty();
        assertThat(run.workload().ledger().violation()).isEmpty();
        assertThat(server.node()).isPresent();
        run.nemesis().supervisor().stopIndefinitely(server);
        count("started", true);
    }

    private Path save(Disk disk) {
        try {
            Path copy = Files.createDirectories(newPath());
            for (String name : disk.list().stream()
                    .filter(file -> !file.equals("checkpoint"))
                    .toList()) { // the database's
                try (DiskFile file = disk.open(name)) {
                    Files.write(
                            copy.resolve(name),
                            file.readAll(ByteBuffer.allocate((int) file.size()), 0)
                                    .array());
                }
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path newPath() {
        return directory.resolve("seed").resolve("file-" + files++);
    }

    private void count(String what, boolean happened) {
        if (happened) {
            seen.merge(what, 1, Integer::sum);
        }
    }

    private static Result balsa(Object... words) {
        List<Object> line = new ArrayList<>(List.of(words));
        line.add("--json");
        return InProcess.run(BalsaMain.commandLine(), line);
    }

    private static Optional<JsonNode> json(Result result) {
        return result.exitCode() == 0 ? Optional.of(JsonMapper.shared().readTree(result.out())) : Optional.empty();
    }
}
