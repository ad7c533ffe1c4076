package io.balsa.raft.testkit.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotWork;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Scripted servers whose actions, correct or not, are reported to an oracle. All servers are running from the start,
 * with empty disks.
 */
public final class ScriptedCluster extends ScriptedServers {

    static final NodeId N1 = NodeId.of(1);
    static final NodeId N2 = NodeId.of(2);
    static final NodeId N3 = NodeId.of(3);
    static final NodeId N4 = NodeId.of(4);
    static final NodeId N5 = NodeId.of(5);

    final SafetyOracle oracle;

    private ScriptedCluster(Membership initialMembership, SafetyOracle oracle) {
        super(initialMembership);
        this.oracle = oracle;
        initialMembership.members().keySet().forEach(id -> starts(id, HardState.INITIAL));
    }

    @Override
    protected void onStart(NodeId id, StoredState stored, List<EntryRun> log) {
        oracle.onStart(id, stored, log);
    }

    @Override
    protected void onReady(NodeId id, Ready ready) {
        oracle.onReady(id, server(id).coreState, ready);
    }

    @Override
    protected void onDurable(NodeId id, long readyNumber) {
        oracle.onDurable(id, readyNumber);
    }

    static ScriptedCluster ofVoters(int voters) {
        return of(voters, 0);
    }

    /** Creates servers numbered from 1: first the voters, then the learners. */
    static ScriptedCluster of(int voters, int learners) {
        Membership initialMembership = membership(voters, learners);
        return new ScriptedCluster(initialMembership, new SafetyOracle(initialMembership));
    }

    static ScriptedCluster of(int voters, int learners, RaftConfig config) {
        Membership initialMembership = membership(voters, learners);
        return new ScriptedCluster(initialMembership, new SafetyOracle(initialMembership, config));
    }

    private static Membership membership(int voters, int learners) {
        return members(
                LongStream.rangeClosed(1, voters).toArray(),
                new long[0],
                LongStream.rangeClosed(voters + 1, voters + learners).toArray());
    }

    /** A membership of these voters and no learners. */
    public static Membership voters(long... ids) {
        return members(ids, new long[0], new long[0]);
    }

    /** A membership of these voters, outgoing voters and learners. */
    public static Membership members(long[] voters, long[] outgoing, long[] learners) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (long[] ids : List.of(voters, outgoing, learners)) {
            LongStream.of(ids).forEach(id -> members.put(NodeId.of(id), Member.of(id, "stage:" + id)));
        }
        return new Membership(members, ids(voters), ids(outgoing), ids(learners));
    }

    private static SortedSet<NodeId> ids(long... numbers) {
        SortedSet<NodeId> ids = new TreeSet<>();
        LongStream.of(numbers).forEach(number -> ids.add(NodeId.of(number)));
        return ids;
    }

    /** Returns a copy that records this store id for this server. */
    static Membership withStore(Membership membership, NodeId id, long storeId) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        members.putAll(membership.members());
        members.computeIfPresent(id, (same, member) -> member.withStore(storeId));
        return new Membership(members, membership.voters(), membership.outgoingVoters(), membership.learners());
    }

    public static EntryRun membershipEntry(long index, long term, Membership membership) {
        return EntryRun.of(index, term, EntryKind.MEMBERSHIP, List.of(membership.encode()));
    }

    /** A snapshot with this last position and membership. */
    static SnapshotInfo snapshot(long index, long term, long membershipIndex, Membership membership) {
        return new SnapshotInfo(new LogPosition(index, term), membershipIndex, membership, 100, 7);
    }

    /** A command at this index. */
    static EntryRun entry(long index, long term, String command) {
        return EntryRun.of(index, term, EntryKind.COMMAND, List.of(command.getBytes(StandardCharsets.UTF_8)));
    }

    /** Commands {@code c1}, {@code c2}, … of one term. */
    public static EntryRun entries(long from, long to, long term) {
        List<byte[]> commands = LongStream.rangeClosed(from, to)
                .mapToObj(index -> ("c" + index).getBytes(StandardCharsets.UTF_8))
                .toList();
        return EntryRun.of(from, term, EntryKind.COMMAND, commands);
    }

    static EntryRun noOp(long index, long term) {
        return EntryRun.of(index, term, EntryKind.NO_OP, List.of(new byte[0]));
    }

    static HardState state(long term, NodeId votedFor) {
        return new HardState(term, Optional.of(votedFor));
    }

    /** Asserts that the action violates this invariant. */
    static void assertViolates(String invariant, ThrowingCallable action) {
        Violation violation = catchThrowableOfType(Violation.class, action);
        assertThat(violation).as("a violation of " + invariant).isNotNull();
        assertThat(violation.invariant()).as(violation.getMessage()).isEqualTo(invariant);
    }

    /** A Ready that writes only these entries and this hard state. */
    static Ready ready(
            long number,
            Optional<HardState> state,
            List<EntryRun> entries,
            List<Message> messages,
            List<CoreEvent> coreEvents,
            Ready.Status status) {
        return new Ready(
                number,
                messages,
                new Ready.Metadata(state, Optional.empty()),
                entries,
                List.of(),
                List.of(),
                SnapshotWork.NONE,
                List.of(),
                coreEvents,
                status);
    }

    /** Starts a server with this hard state and log, and without a snapshot. */
    void starts(NodeId id, HardState state, EntryRun... log) {
        starts(id, 0, state, Optional.empty(), 0, log);
    }

    /** Restarts a server with this stored state. */
    void restarts(NodeId id, HardState state, EntryRun... log) {
        oracle.onCrash(id);
        starts(id, state, log);
    }

    /** Restarts a server with a snapshot and these entries after it. */
    void restartsAfterSnapshot(NodeId id, SnapshotInfo snapshot, HardState state, EntryRun... log) {
        oracle.onCrash(id);
        starts(id, 0, state, Optional.of(snapshot), snapshot.index(), log);
    }

    /** Restarts a server with its whole log and a snapshot that covers a prefix. */
    void restartsWithUncompactedLog(NodeId id, SnapshotInfo snapshot, HardState state, EntryRun... log) {
        oracle.onCrash(id);
        starts(id, 0, state, Optional.of(snapshot), 0, log);
    }

    /** Restarts a server with a new store, which is empty unless entries are given. */
    void restartsWiped(NodeId id, long storeId, EntryRun... log) {
        oracle.onCrash(id);
        starts(id, storeId, HardState.INITIAL, Optional.empty(), 0, log);
    }

    /** Takes a snapshot of everything that a server has applied, and notifies its core. */
    void takesSnapshot(NodeId id, SnapshotInfo snapshot) {
        oracle.onCaptured(id);
        oracle.onSnapshotTaken(id, snapshot);
        oracle.onStep(id, new Input.SnapshotTaken(snapshot, 0, 0));
    }

    /** Completes the reception of a snapshot, and notifies the server's core. */
    void receives(NodeId id, SnapshotInfo snapshot) {
        oracle.onSnapshotReceived(id, snapshot);
        oracle.onStep(id, new Input.SnapshotReceived(snapshot));
    }

    /** The candidate collects these votes, including its own, but does not lead yet. */
    void collectsVotes(NodeId candidate, long term, NodeId... voters) {
        for (NodeId voter : voters) {
            step(voter).votes(term, candidate).role(RaftRole.FOLLOWER).runAndSync();
        }
    }

    /** The candidate collects these votes, including its own, becomes leader and syncs its no-op. */
    void elect(NodeId leader, long term, NodeId... voters) {
        collectsVotes(leader, term, voters);
        long next = server(leader).lastIndex + 1;
        step(leader).leads().appends(noOp(next, term)).runAndSync();
    }

    /** Writes the entries to the disks of these followers. */
    void replicate(EntryRun run, NodeId... followers) {
        for (NodeId follower : followers) {
            long term = Math.max(run.term(), server(follower).term);
            step(follower).term(term).appends(run).runAndSync();
        }
    }
}
