package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.RecordJournal;
import io.balsa.raft.internal.runtime.state.RollingHash;
import io.balsa.raft.internal.runtime.state.SplitHash;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Replays the committed log once, without snapshots or restarts. A durable state machine stores the library's
 * <i>records</i>, such as the applied index and the sessions, in its database. They must equal the replay's state at
 * the same index (P2).
 */
public final class FullReplay {

    private record State(
            long term,
            long hash,
            long membershipIndex,
            ByteBuffer groupState,
            ByteBuffer sessions,
            long lastCommand,
            long time) {}

    private final boolean isHashed;
    private final SessionTable table = new SessionTable();
    private final List<State> states = new ArrayList<>(); // by index, from 1
    private Optional<UnaryOperator<byte[]>> ofFirstBuild = Optional.empty();
    private long hash = RollingHash.START;
    private long membershipIndex;
    private long lastCommand;
    private long time;
    private ByteBuffer groupState = ByteBuffer.allocate(0);
    private ByteBuffer sessions = encodeSessions();

    /** Creates the replay of a cluster with these settings. */
    public FullReplay(RaftConfig config) {
        isHashed = config.divergenceInterval() > 0;
    }

    /** Replaces the standard session limits. Must be called before the first entry. */
    public void limitSessions(SessionLimits limits) {
        table.limitTo(limits);
    }

    /** Allows builds whose results differ. The function converts their stored results, and their hashes are not checked. */
    public void mixBuilds(UnaryOperator<byte[]> conversion) {
        ofFirstBuild = Optional.of(conversion);
    }

    /** Records that a server has applied this entry, of any kind. Only the first report of an index counts. */
    public void onApplied(EntryRun run, long index, byte[] result) {
        if (index != states.size() + 1L) {
            return;
        }
        if (index == 1 || TimeEntries.isActivation(run, index)) {
            // The first entry of the first release is empty, but a database records the baseline state explicitly.
            groupState = run.payload(index).hasRemaining()
                    ? run.payload(index)
                    : ByteBuffer.wrap(GroupState.BASELINE.encode());
        } else if (TimeEntries.isAt(run, index)) {
            time = TimeEntries.timeAfter(time, TimeEntries.elapsedMillis(run.payload(index)));
        } else if (run.kind() == EntryKind.SESSION) {
            SessionScope scope =
                    new SessionScope(GroupStates.libraryLevel(groupState), GroupStates.historyId(groupState));
            table.apply(scope, index, run.term(), run.payload(index), _ -> {
                lastCommand = index;
                if (SessionAnswer.decode(result) instanceof SessionAnswer.Failed failed) {
                    throw new SessionTable.ExecutionFailed(failed.code());
                }
                return ((SessionAnswer.Executed) SessionAnswer.decode(result)).result();
            });
            sessions = encodeSessions();
        } else if (run.kind() == EntryKind.COMMAND) {
            lastCommand = index;
        } else if (run.kind() == EntryKind.MEMBERSHIP) {
            membershipIndex = index;
        }
        int kind = run.kind().code();
        ByteBuffer payload = run.payload(index).order(RollingHash.ORDER);
        // A simulated database has no writes that replicas compare.
        hash = LibraryFeature.COMPARED_WRITES.isActiveAt(GroupStates.libraryLevel(groupState))
                ? SplitHash.next(hash, index, RollingHash.next(RollingHash.START, index, kind, payload, result), 0)
                : RollingHash.next(hash, index, kind, payload, result);
        states.add(
                new State(run.term(), isHashed ? hash : 0, membershipIndex, groupState, sessions, lastCommand, time));
    }

    private ByteBuffer encodeSessions() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            table.capture().writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /**
     * Checks the contents of a database.
     *
     * @param dataIndex the index of the last command that the application's data reflects; the workload checks the data
     *     itself
     */
    public void check(NodeId server, Map<Long, byte[]> records, long dataIndex) {
        ByteBuffer saved = ByteBuffer.wrap(
                ofFirstBuild.orElse(UnaryOperator.identity()).apply(RecordJournal.replicatedBytes(records)));
        long index = saved.getLong();
        String database = "the database of " + server + " at index " + index;
        require(index <= states.size(), database, "position");
        if (index == 0) {
            require(dataIndex == 0, database, "data");
            return;
        }
        State expected = states.get((int) index - 1);
        require(dataIndex == expected.lastCommand, database, "data");
        require(saved.getLong() == expected.term, database, "term");
        require(saved.getLong() == expected.hash || ofFirstBuild.isPresent(), database, "hash");
        require(saved.getLong() == expected.membershipIndex, database, "membership");
        int groupBytes = Math.min(expected.groupState.remaining(), saved.remaining());
        require(saved.slice(saved.position(), groupBytes).equals(expected.groupState), database, "feature levels");
        saved.position(saved.position() + groupBytes);
        if (expected.time > 0) { // it follows the sessions
            int timeAt = saved.limit() - Long.BYTES;
            require(timeAt >= saved.position() && saved.getLong(timeAt) == expected.time, database, "log time");
            saved.limit(timeAt);
        }
        require(saved.equals(expected.sessions), database, "sessions");
    }

    private static void require(boolean equal, String database, String part) {
        if (!equal) {
            throw new Violation("P2", database + " differs from a full replay in its " + part);
        }
    }
}
