package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotWork;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Servers that run no Raft code. A test scripts their starts and Readies, and a subclass passes those to an observer. */
public abstract class ScriptedServers {

    /** A server's state, as last reported to the observer. */
    static final class Server {
        CoreState coreState;
        private long lastReadyNumber;
        long term;
        private RaftRole role = RaftRole.FOLLOWER;
        private long commitIndex;
        long lastIndex;
        private long durableIndex;
        private long baseIndex;
        private final NavigableMap<Long, Membership> memberships = new TreeMap<>();

        private Server(long index, Membership membership) {
            memberships.put(index, membership);
        }

        private void append(EntryRun run) {
            lastIndex = run.lastIndex();
            memberships.tailMap(run.firstIndex(), true).clear();
            if (run.kind() == EntryKind.MEMBERSHIP) {
                memberships.put(run.firstIndex(), Membership.decode(run.copyOfPayload(run.firstIndex())));
            }
        }
    }

    public final Membership initialMembership;
    private final SortedMap<NodeId, Server> servers = new TreeMap<>();

    protected ScriptedServers(Membership initialMembership) {
        this.initialMembership = initialMembership;
    }

    protected abstract void onStart(NodeId id, StoredState stored, List<EntryRun> log);

    protected abstract void onReady(NodeId id, Ready ready);

    protected abstract void onDurable(NodeId id, long readyNumber);

    Server server(NodeId id) {
        return servers.computeIfAbsent(id, notStarted -> new Server(0, initialMembership));
    }

    protected Step step(NodeId id) {
        return new Step(id);
    }

    /**
     * Builds a server's next Ready. The Ready repeats the server's current status, except for what the test changes.
     */
    public final class Step {

        private final NodeId id;
        private final Server server;
        private final List<Message> messages = new ArrayList<>();
        private final List<EntryRun> entries = new ArrayList<>();
        private final List<CoreEvent> coreEvents = new ArrayList<>();
        private Optional<HardState> hardState = Optional.empty();
        private SnapshotWork snapshots = SnapshotWork.NONE;
        private Optional<Membership> membershipOverride = Optional.empty();

        private Step(NodeId id) {
            this.id = id;
            this.server = server(id);
        }

        public Step term(long term) {
            server.term = term;
            return this;
        }

        public Step votes(long term, NodeId candidate) {
            hardState = Optional.of(new HardState(term, Optional.of(candidate)));
            return term(term);
        }

        public Step role(RaftRole role) {
            server.role = role;
            return this;
        }

        public Step leads() {
            coreEvents.add(new CoreEvent.RoleChanged(RaftRole.LEADER, server.term, Optional.of(id)));
            return role(RaftRole.LEADER);
        }

        public Step announcesRole() {
            return notifies(new CoreEvent.RoleChanged(server.role, server.term, Optional.empty()));
        }

        public Step appends(EntryRun... runs) {
            entries.addAll(Arrays.asList(runs));
            entries.forEach(server::append);
            server.durableIndex = Math.min(server.durableIndex, runs[0].firstIndex() - 1);
            return this;
        }

        public Step endsAt(long lastIndex) {
            server.lastIndex = lastIndex;
            return this;
        }

        public Step commits(long index) {
            server.commitIndex = index;
            return this;
        }

        public Step believesDurable(long index) {
            server.durableIndex = index;
            return this;
        }

        /** Installs a snapshot before any entries are appended. */
        public Step installs(SnapshotInfo snapshot) {
            snapshots = new SnapshotWork(Optional.empty(), Optional.of(snapshot), 0);
            server.memberships.clear();
            server.memberships.put(snapshot.membershipIndex(), snapshot.membership());
            server.lastIndex = snapshot.index();
            server.durableIndex = snapshot.index();
            server.baseIndex = snapshot.index();
            return commits(snapshot.index());
        }

        public Step compactsTo(long index) {
            snapshots = new SnapshotWork(Optional.empty(), Optional.empty(), index);
            return logBeginsAfter(index);
        }

        public Step logBeginsAfter(long base) {
            server.baseIndex = base;
            return this;
        }

        public Step usesMembership(Membership membership) {
            membershipOverride = Optional.of(membership);
            return this;
        }

        public Step sends(Message message) {
            messages.add(message);
            return this;
        }

        public Step notifies(CoreEvent coreEvent) {
            coreEvents.add(coreEvent);
            return this;
        }

        /** Shows the Ready to the observer without syncing it. */
        public void runWithoutSync() {
            Ready ready = new Ready(
                    ++server.lastReadyNumber,
                    messages,
                    new Ready.Metadata(hardState, Optional.empty()),
                    entries,
                    List.of(),
                    List.of(),
                    snapshots,
                    List.of(),
                    coreEvents,
                    new Ready.Status(server.role, server.term, Optional.empty(), server.commitIndex, server.lastIndex));
            Map.Entry<Long, Membership> latest = server.memberships.lastEntry();
            server.coreState = new CoreState(
                    membershipOverride.orElse(latest.getValue()),
                    latest.getKey(),
                    server.baseIndex,
                    server.durableIndex);
            onReady(id, ready);
        }

        /** Shows the Ready to the observer and syncs it. */
        public void runAndSync() {
            runWithoutSync();
            onDurable(id, server.lastReadyNumber);
            server.durableIndex = server.lastIndex;
        }
    }

    /** Starts a server whose log consists of these entries and begins after the index {@code base}. */
    protected void starts(
            NodeId id, long storeId, HardState state, Optional<SnapshotInfo> snapshot, long base, EntryRun... log) {
        LogPosition basePosition =
                base == 0 ? LogPosition.ZERO : snapshot.orElseThrow().last();
        LogPosition last = log.length == 0 ? basePosition : log[log.length - 1].lastPosition();
        StoredState stored = new StoredState(
                new NodeIdentity("stage", id, storeId),
                initialMembership,
                state,
                basePosition,
                last,
                List.of(),
                List.of(),
                snapshot);
        onStart(id, stored, List.of(log));
        Server server = snapshot.map(info -> new Server(info.membershipIndex(), info.membership()))
                .orElseGet(() -> new Server(0, initialMembership));
        server.lastReadyNumber = server(id).lastReadyNumber;
        server.term = state.currentTerm();
        server.baseIndex = base;
        server.commitIndex = snapshot.map(SnapshotInfo::index).orElse(0L);
        server.lastIndex = last.index();
        List.of(log).forEach(server::append);
        server.durableIndex = server.lastIndex;
        servers.put(id, server);
    }
}
