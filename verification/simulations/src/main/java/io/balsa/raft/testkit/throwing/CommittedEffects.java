package io.balsa.raft.testkit.throwing;

import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What one group's committed log prescribes: the entries that run, and those that verdicts fail. */
final class CommittedEffects {

    /** The commands, without a session's retries, and the time entries. */
    final BitSet runs = new BitSet();

    final BitSet timeEntries = new BitSet();
    final BitSet failed = new BitSet();

    private final Map<LogPosition, EntryRun> appended = new HashMap<>();
    private final Map<Long, Integer> indexById = new HashMap<>();
    private final List<Long> terms = new ArrayList<>(List.of(0L)); // by index

    void onAppended(EntryRun run) {
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            appended.put(new LogPosition(index, run.term()), run);
        }
    }

    long commitIndex() {
        return terms.size() - 1L;
    }

    long termAt(long index) {
        return terms.get((int) index);
    }

    /** Commits the next entry, which has this term. Returns it if it is a verdict or a resignation. */
    Optional<VerdictEntry> commit(long term) {
        int index = terms.size();
        terms.add(term);
        EntryRun run = appended.get(new LogPosition(index, term));
        if (run == null) {
            return Optional.empty(); // a new store begins with its membership
        }
        byte[] payload = run.copyOfPayload(index);
        if (run.kind() == EntryKind.COMMAND) {
            onCommand(index, ByteBuffer.wrap(payload));
        } else if (TimeEntry.isAt(run, index)) {
            runs.set(index);
            timeEntries.set(index);
        } else if (run.kind() == EntryKind.SESSION
                && SessionRequest.isCommand(payload)
                && SessionRequest.decode(ByteBuffer.wrap(payload)) instanceof SessionRequest.Command request) {
            onCommand(index, request.command());
        }
        return VerdictEntry.at(run, index);
    }

    private void onCommand(int index, ByteBuffer command) {
        if (indexById.putIfAbsent(Order.of(command.getLong()).id(), index) == null) {
            runs.set(index);
        }
    }

    boolean hasFailed(Order order) {
        return failed.get(indexById.getOrDefault(order.id(), 0));
    }
}
