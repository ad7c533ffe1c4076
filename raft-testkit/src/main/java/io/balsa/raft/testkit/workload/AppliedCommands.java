package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The commands of a run in apply order, each with the reply of the first state machine that applied it. */
final class AppliedCommands {

    /**
     * An applied command.
     *
     * @param run the command, stored as a batch of log entries with only one entry
     * @param reply the reply of the first state machine that applied it
     * @param machineName the name of that state machine
     * @param restored whether that state machine was restored from a snapshot
     */
    record Entry(EntryRun run, Reply reply, String machineName, boolean restored) {

        long index() {
            return run.firstIndex();
        }

        byte[] data() {
            return run.copyOfPayload(index());
        }

        /** The command as a state machine receives it. */
        Command command() {
            return new Command(run, index());
        }
    }

    private final SortedMap<Long, Entry> entries = new TreeMap<>();

    /** Creates an entry without recording it. */
    static Entry entry(Command command, Reply reply, CheckedMachine<?> machine) {
        EntryRun run = EntryRun.of(command.index(), command.term(), EntryKind.COMMAND, List.of(command.data()));
        return new Entry(run, reply.copy(), machine.toString(), machine.isRestored());
    }

    void add(Entry entry) {
        entries.put(entry.index(), entry);
    }

    Optional<Entry> at(long index) {
        return Optional.ofNullable(entries.get(index));
    }

    /** The entries up to an index, in order. */
    List<Entry> upTo(long index) {
        return List.copyOf(entries.headMap(index + 1).values());
    }

    /** All entries, in order. */
    List<Entry> all() {
        return List.copyOf(entries.values());
    }

    /** The index of the last entry; 0 if there is none. */
    long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastKey();
    }

    /** A hash of all commands and their results. */
    long hash() {
        long hash = 17;
        for (Map.Entry<Long, Entry> entry : entries.entrySet()) {
            hash = 31 * hash + entry.getKey();
            hash = 31 * hash + entry.getValue().run().checksum();
            hash = 31 * hash + entry.getValue().reply().hashCode();
        }
        return hash;
    }
}
