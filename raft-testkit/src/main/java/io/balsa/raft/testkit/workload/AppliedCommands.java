package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The commands, advances of log time and level changes in a run, in apply order. Each has the reply of the first state machine
 * that applied it.
 */
final class AppliedCommands {

    /**
     * An applied command, or a call of {@code advance} or {@code levelChanged}.
     *
     * @param position the state machine's position afterwards
     * @param levelBefore its application level before the call
     * @param time the log time
     * @param run the command, stored as a batch of log entries with only one entry; empty for the other calls
     * @param reply the reply of the first state machine that applied it
     * @param machineName the name of that state machine
     * @param restored whether that state machine was restored from a snapshot
     * @param context the levels and the format at the call, on which state machines and codecs depend
     */
    record Entry(
            Position position,
            int levelBefore,
            long time,
            Optional<EntryRun> run,
            Reply reply,
            String machineName,
            boolean restored,
            Call context) {

        /** Records the call that this thread is applying. */
        Entry(Position position, long time, Optional<EntryRun> run, Reply reply, String machineName, boolean restored) {
            this(position, position.level(), time, run, reply, machineName, restored, Call.current());
        }

        /** The index of the command, or of the last one before another call. */
        long index() {
            return position.index();
        }

        /** Repeats the call on another state machine. A replay may run inside a server's own call, whose scope it then restores. */
        Reply replayOn(StateMachine machine) {
            Call outer = context.enter();
            try {
                return ChangeScope.withoutNode(() -> run.map(
                                command -> Reply.of(machine, new Command(command, index(), time)))
                        .orElseGet(() -> changesLevel()
                                ? Reply.ofLevelChange(machine, levelBefore, position.level())
                                : Reply.ofAdvance(machine, time)));
            } finally {
                Call.leave(outer);
            }
        }

        /** The formatted command, or the other call. */
        String describe(Application<?> application) {
            return run.map(command -> application.format(command.copyOfPayload(index())))
                    .orElse(
                            changesLevel()
                                    ? "levelChanged(" + levelBefore + ", " + position.level() + ")"
                                    : "advance(" + time + ")");
        }

        private boolean changesLevel() {
            return levelBefore != position.level();
        }
    }

    private final NavigableMap<Position, Entry> entries = new TreeMap<>();

    /** Creates the entry of a command without recording it. */
    static Entry entry(Command command, Reply reply, CheckedMachine<?> machine) {
        EntryRun run = EntryRun.of(command.index(), command.term(), EntryKind.COMMAND, List.of(command.data()));
        return new Entry(
                machine.position(),
                command.time(),
                Optional.of(run),
                reply.copy(),
                machine.toString(),
                machine.isRestored());
    }

    /** Creates the entry of a call of {@code advance} without recording it. */
    static Entry advance(long now, Reply reply, CheckedMachine<?> machine) {
        return new Entry(machine.position(), now, Optional.empty(), reply, machine.toString(), machine.isRestored());
    }

    /** Creates the entry of a call of {@code levelChanged} without recording it. */
    static Entry levelChange(int from, Reply reply, CheckedMachine<?> machine) {
        return new Entry(
                machine.position(),
                from,
                /* time= */ 0,
                Optional.empty(),
                reply,
                machine.toString(),
                machine.isRestored(),
                Call.current());
    }

    void add(Entry entry) {
        entries.put(entry.position(), entry);
    }

    Optional<Entry> at(Position position) {
        return Optional.ofNullable(entries.get(position));
    }

    /** The entries up to a position, in order. */
    List<Entry> upTo(Position position) {
        return List.copyOf(entries.headMap(position, true).values());
    }

    /** The entries before a position, in order. */
    List<Entry> before(Position position) {
        return List.copyOf(entries.headMap(position, false).values());
    }

    /** All entries, in order. */
    List<Entry> all() {
        return List.copyOf(entries.values());
    }

    /** A hash of all entries and their results. */
    long hash() {
        long hash = 17;
        for (Entry entry : entries.values()) {
            hash = 31 * hash + entry.index() + entry.time();
            hash = 31 * hash + entry.run().map(EntryRun::checksum).orElse(0);
            hash = 31 * hash + entry.reply().hashCode();
        }
        return hash;
    }
}
