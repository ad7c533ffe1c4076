package io.balsa.raft.testkit;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A seeded sequence of storage calls, and a model of what may be recovered afterwards. The model keeps every version of
 * the log and of the hard state, and remembers which versions the last two syncs made durable.
 */
final class StorageScenario {

    private static final NodeIdentity IDENTITY = new NodeIdentity("rot", NodeId.of(1), 77);
    private static final Membership INITIAL_MEMBERSHIP = Membership.ofVoters(List.of(Member.of(1, "memory:1")));
    private static final int SEGMENT_BYTES = 4096;

    /** The complete contents of a store. */
    record Recovered(StoredState state, List<LogEntry> entries) {}

    /** The versions that a sync made durable, as positions in {@code logs} and {@code hardStates}. */
    private record SyncPoint(int logVersion, int hardStateVersion) {}

    private final SimulatedDisk disk;
    private final Draws draws;
    private final List<List<LogEntry>> logs = new ArrayList<>(List.of(List.of()));
    private final List<HardState> hardStates = new ArrayList<>(List.of(HardState.INITIAL));
    private final List<Integer> hardStateVersionByLog = new ArrayList<>(List.of(0));
    private SyncPoint lastSync = new SyncPoint(0, 0);
    private SyncPoint previousSync = lastSync;
    private FileStorage storage;

    StorageScenario(SimulatedDisk disk, Draws draws) {
        this.disk = disk;
        this.draws = draws;
        this.storage = storageOn(disk);
    }

    static FileStorage storageOn(SimulatedDisk disk) {
        return FileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
    }

    static StoredState open(FileStorage storage) {
        return storage.open(IDENTITY, INITIAL_MEMBERSHIP);
    }

    static EntryRun run(long firstIndex, long term, byte[]... payloads) {
        return EntryRun.of(firstIndex, term, EntryKind.COMMAND, List.of(payloads));
    }

    /** Opens the store on a disk and reads all of it. The store stays open, so that no clean close follows. */
    static Recovered recover(SimulatedDisk disk) {
        FileStorage storage = storageOn(disk);
        StoredState state = open(storage);
        return new Recovered(state, entries(storage, state.last().index()));
    }

    static List<LogEntry> entries(FileStorage storage, long lastIndex) {
        List<LogEntry> entries = new ArrayList<>();
        while (entries.size() < lastIndex) {
            storage.read(entries.size() + 1, lastIndex, Integer.MAX_VALUE)
                    .forEach(run -> entries.addAll(run.entries()));
        }
        return entries;
    }

    /** Runs this many steps, and leaves the store open. */
    void run(int steps) {
        open(storage);
        long term = 1;
        vote(term);
        for (int step = 0; step < steps; step++) {
            int end = logs.get(logs.size() - 1).size();
            switch (draws.nextInt(9)) {
                case 0 -> vote(++term);
                case 1 -> append(run(Math.max(1, end - draws.nextInt(4)), term, bytes(20), bytes(30)));
                case 2 -> append(run(end + 1, term, bytes(draws.nextInt(3000))));
                case 3, 4 -> append(run(end + 1, term, bytes(50)));
                case 5, 6, 7 -> sync();
                default -> {
                    if (draws.nextInt(4) == 0) {
                        restart();
                    }
                }
            }
        }
        sync();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        draws.nextBytes(bytes);
        return bytes;
    }

    private void vote(long term) {
        HardState state = new HardState(term, Optional.of(NodeId.of(1 + draws.nextInt(3))));
        hardStates.add(state);
        storage.writeHardState(state);
    }

    private void append(EntryRun run) {
        List<LogEntry> log = new ArrayList<>(logs.get(logs.size() - 1).subList(0, (int) run.firstIndex() - 1));
        log.addAll(run.entries());
        logs.add(log);
        hardStateVersionByLog.add(hardStates.size() - 1);
        storage.append(run);
    }

    private void sync() {
        storage.sync();
        SyncPoint reached = new SyncPoint(logs.size() - 1, hardStates.size() - 1);
        if (!reached.equals(lastSync)) {
            previousSync = lastSync;
            lastSync = reached;
        }
    }

    private void restart() {
        sync();
        close();
        storage = storageOn(disk);
        open(storage);
    }

    void close() {
        storage.close();
    }

    /** Syncs again after a failure, which a server must not do. */
    void syncAgain() {
        storage.sync();
    }

    /** All entries, read through the storage that is still open. */
    List<LogEntry> readAll() {
        return entries(storage, logs.get(logs.size() - 1).size());
    }

    /** The expected log. */
    List<LogEntry> log() {
        return logs.get(logs.size() - 1);
    }

    /** Whether the store has the scenario's final log and hard state. */
    boolean isFinalState(Recovered recovered) {
        return recovered.entries().equals(log())
                && recovered.state().hardState().equals(hardStates.get(hardStates.size() - 1));
    }

    /** Whether a store may have these contents after a crash. */
    boolean permits(Recovered recovered) {
        return permits(recovered, lastSync);
    }

    /** Whether a store may have these contents after a crash, if the last synced batch is corrupt. */
    boolean permitsWithoutLastBatch(Recovered recovered) {
        return permits(recovered, previousSync);
    }

    private boolean permits(Recovered recovered, SyncPoint syncPoint) {
        for (int i = syncPoint.logVersion(); i < logs.size(); i++) {
            int minHardStateVersion = Math.max(
                    syncPoint.hardStateVersion(), i == syncPoint.logVersion() ? 0 : hardStateVersionByLog.get(i));
            if (logs.get(i).equals(recovered.entries())
                    && hardStates
                            .subList(minHardStateVersion, hardStates.size())
                            .contains(recovered.state().hardState())) {
                return true;
            }
        }
        return false;
    }
}
