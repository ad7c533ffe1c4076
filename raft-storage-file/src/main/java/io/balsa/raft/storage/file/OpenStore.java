package io.balsa.raft.storage.file;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.StoredState;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A single-group store that is locked and recovered. Threads are as {@code Storage} describes. */
final class OpenStore implements Closeable {

    private final Opened opened;
    private final HardStateFile hardState;
    private final StoredLog log;
    private final Snapshots snapshots;
    private final FileWatch watch;
    private final Deque<Closeable> open;
    private final Scrubber scrubber;

    /**
     * The results of opening the store.
     *
     * @param state the recovered state
     * @param recovery the report of the recovery
     * @param scrubber rereads the store's files
     */
    record Opened(StoredState state, Recovery recovery, Scrubber scrubber) {}

    OpenStore(
            Opened opened,
            HardStateFile hardState,
            StoredLog log,
            Snapshots snapshots,
            FileWatch watch,
            Deque<Closeable> open) {
        this.opened = opened;
        this.hardState = hardState;
        this.log = log;
        this.snapshots = snapshots;
        this.watch = watch;
        this.open = open;
        this.scrubber = opened.scrubber;
        open.push(scrubber);
    }

    StoredState state() {
        return opened.state;
    }

    Recovery recovery() {
        return opened.recovery;
    }

    void writeHardState(HardState next) throws IOException {
        if (!next.equals(hardState.state())) {
            hardState.write(next, log.synced());
        }
    }

    void append(EntryRun run) throws IOException {
        log.append(run, hardState.version());
    }

    /** The index of the last entry, or the base index if the log is empty. */
    long lastIndex() {
        return log.lastIndex();
    }

    /** The index up to which a snapshot has replaced the log. */
    long baseIndex() {
        return log.baseIndex();
    }

    boolean hasRoom() throws IOException {
        return log.hasRoom();
    }

    void checkIntact() throws IOException {
        watch.check();
    }

    void sync() throws IOException {
        log.sync();
    }

    List<EntryRun> read(long from, long to, int maxBytes) throws IOException {
        return log.read(from, to, maxBytes);
    }

    Scrub scrub() throws IOException {
        return scrubber.step();
    }

    Snapshots snapshots() {
        return snapshots;
    }

    void install(LogPosition snapshot) throws IOException {
        log.install(snapshot, hardState.version());
    }

    void compact(long upTo) throws IOException {
        log.compact(upTo);
    }

    /** Durably records a clean shutdown, in both the log and the hard state. */
    void markClosed() throws IOException {
        log.markClosed(hardState.version());
        hardState.writeClosed(log.synced());
    }

    /** Closes the files and releases the lock. Writes nothing. */
    @Override
    public void close() throws IOException {
        Closing.all(new ArrayList<>(open));
        open.clear();
    }
}
