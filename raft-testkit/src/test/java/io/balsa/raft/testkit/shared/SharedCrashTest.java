package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes a workload of appends, truncations, segment collection and deletions at each disk operation, and then crashes
 * its recovery.
 */
class SharedCrashTest {

    private static final int GROUPS = 4;
    private static final List<Crash> CRASHES = List.of(Crash.values());

    @Test
    void aSampleOfCrashesLosesNothingSynced() {
        crashAtOperations(0, 17);
    }

    @Test
    @Tag("long")
    void everyCrashPointLosesNothingSynced() {
        IntStream.of(0, 3, 6).forEach(seed -> crashAtOperations(seed, 1));
    }

    @Test
    @Tag("soak")
    void manyWorkloadsLoseNothingSynced() {
        IntStream.range(0, Integer.getInteger("wal.workloads", 100) * CRASHES.size())
                .forEach(seed -> crashAtOperations(seed, 1));
    }

    @Test
    void crashesLoseNothingSyncedWhileRetiredSegmentsCannotBeRemoved() {
        crashAtOperations(0, 19, Set.of("wal-00000000.seg", "wal-00000002.seg", "wal-spare.new"));
    }

    private static void crashAtOperations(int seed, int stride) {
        crashAtOperations(seed, stride, Set.of());
    }

    private static void crashAtOperations(int seed, int stride, Set<String> busy) {
        for (int point = 0; ; point += stride) {
            Trial trial = new Trial(seed, point, busy);
            boolean finished = trial.attempt(point, trial::work);
            trial.attempt(trial.draws.nextInt(30), trial::checkRecovery);
            assertThat(trial.attempt(-1, trial::checkRecovery)).isTrue();
            if (finished) {
                assertThat(trial.listing)
                        .contains("catalog-a")
                        .containsAll(busy)
                        .doesNotContain("wal-00000001.seg");
                return;
            }
        }
    }

    /** A group's state; the log includes the entries that snapshots cover. */
    private record GroupState(boolean stored, long term, List<LogEntry> log) {}

    private static final class Trial implements SimulatedDisk.Faults {

        private final SimulatedDisk disk = new SimulatedDisk("disk", this);
        private final List<List<GroupState>> possibleStates = new ArrayList<>();
        private final int[] snapshotIndexes = new int[GROUPS];
        private final int seed;
        private final int point;
        private final Set<String> busy;
        private final Draws draws;
        private List<String> listing = List.of();
        private int crashes;
        private int operationsUntilCrash;

        Trial(int seed, int point, Set<String> busy) {
            this.busy = busy;
            this.seed = seed;
            this.point = point;
            draws = new Draws(seed * 10_000L + point);
            for (int id = 0; id < GROUPS; id++) {
                possibleStates.add(new ArrayList<>(List.of(new GroupState(/* stored= */ false, 0, List.of()))));
            }
        }

        @Override
        public void before(Operation operation, String file) throws IOException {
            // An interrupted creation must delete its first segment.
            if (operation == Operation.RENAME
                    && busy.contains(file)
                    && disk.list().contains("identity")) {
                throw new IOException("busy");
            }
            if (operation != Operation.READ && operationsUntilCrash-- == 0) {
                if (mode() == Crash.PROCESS_ONLY && operation == Operation.FORCE) {
                    throw new IOException("injected");
                }
                throw new PowerCut(draws.nextDouble());
            }
        }

        private Crash mode() {
            return CRASHES.get((seed + point + crashes) % CRASHES.size());
        }

        /**
         * Runs the action with a fault after this many operations, then crashes. Returns whether the action finished.
         */
        boolean attempt(int operations, Consumer<TestHost> action) {
            operationsUntilCrash = operations;
            try {
                action.accept(new TestHost(disk));
                listing = disk.list();
                return true;
            } catch (PowerCut expected) {
                return false;
            } catch (StorageException | IOException e) {
                assertThat(e).as("seed %d, point %d", seed, point).hasMessageContaining("injected");
                return false;
            } finally {
                disk.crash(mode(), draws);
                crashes++;
            }
        }

        void work(TestHost host) {
            Random random = new Random(seed / CRASHES.size());
            for (int step = 0; step < 70; step++) {
                int id = step % 20 == 0
                        ? 0
                        : 1 + random.nextInt(GROUPS - 1); // group 0 rarely writes, so the collector copies its entries
                if (!latest(id).stored) {
                    possibleStates.get(id).add(new GroupState(/* stored= */ true, latest(id).term, List.of()));
                    host.open(id);
                    markDurable(id);
                }
                append(host, id, random);
                if (step % 16 == 15) {
                    delete(host, id);
                } else if (step % 5 == 4) {
                    snapshot(host, id, random.nextInt(3) - 1);
                } else if (random.nextInt(3) == 0) {
                    host.group(id).sync();
                    IntStream.range(0, GROUPS).forEach(this::markDurable);
                }
                host.storage.collect();
            }
            host.close();
            IntStream.range(0, GROUPS).forEach(this::markDurable);
        }

        private void append(TestHost host, int id, Random random) {
            GroupState before = latest(id);
            int kept = Math.max(snapshotIndexes[id], before.log.size() - random.nextInt(3));
            long term = before.term + (kept < before.log.size() || kept == 0 ? 1 : 0);
            EntryRun run = run(kept + 1, term, 1 + random.nextInt(3));
            expect(id, kept, run);
            host.group(id).writeHardState(vote(term));
            host.group(id).append(run);
        }

        private void expect(int id, int kept, EntryRun run) {
            possibleStates
                    .get(id)
                    .add(new GroupState(
                            /* stored= */ true,
                            run.term(),
                            Stream.concat(latest(id).log.stream().limit(kept), run.entries().stream())
                                    .toList()));
        }

        /** Installs a snapshot that ends before, at or beyond the end of the unsynced log. */
        private void snapshot(TestHost host, int id, int offsetFromEnd) {
            int size = latest(id).log.size();
            if (offsetFromEnd > 0) {
                expect(id, size, run(size + 1, latest(id).term, offsetFromEnd));
            }
            snapshotIndexes[id] = Math.max(snapshotIndexes[id] + 1, size + offsetFromEnd);
            List<LogEntry> prefix = latest(id).log.subList(0, snapshotIndexes[id]);
            possibleStates.get(id).add(0, new GroupState(/* stored= */ true, latest(id).term, prefix));
            host.group(id)
                    .installSnapshot(
                            host.snapshot(id, prefix.get(prefix.size() - 1).position(), 10));
        }

        private void delete(TestHost host, int id) {
            possibleStates.get(id).add(new GroupState(/* stored= */ false, latest(id).term, List.of()));
            snapshotIndexes[id] = 0;
            host.group(id).close();
            host.storage.delete(id);
            markDurable(id);
            host.storage.finishDeletion(id);
        }

        private GroupState latest(int id) {
            return possibleStates.get(id).get(possibleStates.get(id).size() - 1);
        }

        private void markDurable(int id) {
            possibleStates.set(id, new ArrayList<>(List.of(latest(id))));
        }

        /** Checks the recovered state of each group. The next recovery must then return the same state. */
        void checkRecovery(TestHost host) {
            host.storage.unfinishedDeletions().forEach(host.storage::finishDeletion);
            for (int id = 0; id < GROUPS; id++) {
                String where = "seed " + seed + ", point " + point + ", group " + id;
                List<GroupState> allowed = possibleStates.get(id);
                boolean stored = host.storage.groups().contains(id);
                allowed.removeIf(candidate -> candidate.stored != stored);
                assertThat(allowed).as(where).isNotEmpty();
                // Opening creates the group if it is missing, and a crash may interrupt that.
                allowed.add(new GroupState(/* stored= */ true, latest(id).term, latest(id).log));
                StoredState state = host.open(id);
                long term = state.hardState().currentTerm();
                assertThat(allowed.stream().map(GroupState::term)).as(where).contains(term);
                assertThat(term).as(where).isGreaterThanOrEqualTo(state.last().term());
                // promised() is where the log ended before any loss to corruption.
                assertThat(state.promised()).as(where).isEqualTo(state.last());
                int base = (int) state.base().index();
                List<LogEntry> found = host.runs(id, base + 1).stream()
                        .flatMap(run -> run.entries().stream())
                        .toList();
                allowed.removeIf(candidate -> candidate.log.size() < base
                        || !candidate.log.subList(base, candidate.log.size()).equals(found)
                        || (base > 0 && !candidate.log.get(base - 1).position().equals(state.base())));
                assertThat(allowed).as(where).isNotEmpty();
                // The recovered term and log are durable, so they become the only possible state.
                allowed.add(new GroupState(/* stored= */ true, term, latest(id).log));
                markDurable(id);
            }
            host.collect();
        }
    }
}
