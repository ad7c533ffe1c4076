package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.oracle.InitialStores;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Tracks the committed membership, and the later ones that may still take effect, by watching the logs of all servers.
 */
final class MembershipTracker {

    /** A membership and its log index. */
    record IndexedMembership(long index, Membership membership) {}

    private record UnsyncedWrite(long number, IndexedMembership inEffect, long lastIndex) {}

    /** The memberships in one server's log. */
    private static final class Log {
        private final NavigableMap<Long, Membership> memberships = new TreeMap<>();
        private final Deque<UnsyncedWrite> unsynced = new ArrayDeque<>();
        private Optional<IndexedMembership> durable = Optional.empty();
        private boolean hasEntries;
    }

    private final Map<NodeId, Log> logs = new LinkedHashMap<>();
    // every uncommitted membership ever appended
    private final SortedMap<Long, List<Membership>> uncommitted = new TreeMap<>();
    private final NavigableMap<Long, Membership> committed = new TreeMap<>();
    private Supplier<List<Membership>> requested = List::of;
    private final Set<String> appendedAddresses = new TreeSet<>(); // every address ever appended
    private final SortedMap<NodeId, Long> lastTermLedBy = new TreeMap<>();
    private long commitIndex;

    MembershipTracker(Membership initialMembership) {
        committed.put(0L, initialMembership);
    }

    private Log log(NodeId id) {
        return logs.computeIfAbsent(id, _ -> new Log());
    }

    // --- events ---

    /** Called when a server has started with this stored state. */
    void onStart(NodeId id, StoredState stored) {
        Log log = log(id);
        log.memberships.clear();
        log.unsynced.clear();
        log.memberships.put(0L, InitialStores.initialMembershipOf(stored));
        stored.snapshot().ifPresent(snapshot -> log.memberships.put(snapshot.membershipIndex(), snapshot.membership()));
        for (LogEntry entry : stored.memberships()) {
            log.memberships.put(entry.index(), Membership.decode(entry.data()));
        }
        log.durable = last(log);
        log.hasEntries = stored.last().index() > 0;
    }

    /** Called when a server's process has ended. */
    void onGone(NodeId id) {
        log(id).unsynced.clear();
    }

    /** Called when a server's disk was wiped. */
    void onWiped(NodeId id) {
        logs.remove(id);
    }

    private static Optional<IndexedMembership> last(Log log) {
        return Optional.ofNullable(log.memberships.lastEntry())
                .map(entry -> new IndexedMembership(entry.getKey(), entry.getValue()));
    }

    /** Called when a server's core has produced a Ready. */
    void onReady(NodeId id, RaftCore core, Ready ready) {
        Log log = log(id);
        for (EntryRun run : ready.entries()) {
            onAppended(log, run);
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.RoleChanged change && change.role() == RaftRole.LEADER) {
                lastTermLedBy.merge(id, change.term(), Math::max);
            }
        }
        long index = core.membershipIndex();
        if (log.memberships.isEmpty() || log.memberships.lastKey() != index) {
            log.memberships.tailMap(index, false).clear();
            log.memberships.put(index, core.membership());
        }
        if (ready.mustSync()) {
            last(log)
                    .ifPresent(
                            latest -> log.unsynced.add(new UnsyncedWrite(ready.number(), latest, ready.lastIndex())));
        }
        if (ready.commitIndex() > commitIndex) {
            onCommitted(log, ready.commitIndex());
        }
    }

    private void onAppended(Log log, EntryRun run) {
        if (!log.memberships.isEmpty() && log.memberships.lastKey() >= run.firstIndex()) {
            log.memberships.tailMap(run.firstIndex(), true).clear();
        }
        if (run.kind() != EntryKind.MEMBERSHIP) {
            return;
        }
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            Membership membership = Membership.decode(run.copyOfPayload(index));
            log.memberships.put(index, membership);
            if (index > commitIndex) {
                List<Membership> known = uncommitted.computeIfAbsent(index, _ -> new ArrayList<>());
                if (!known.contains(membership)) {
                    known.add(membership);
                }
            }
            for (Member member : membership.members().values()) {
                appendedAddresses.add(member.address());
            }
        }
    }

    private void onCommitted(Log log, long index) {
        if (log.memberships.lastKey() > commitIndex) {
            committed.putAll(log.memberships.subMap(commitIndex, false, index, true));
        }
        commitIndex = index;
        if (!uncommitted.isEmpty()) {
            uncommitted.headMap(index + 1).clear();
        }
    }

    /** Called when a server's Readies up to this number are durable. */
    void onDurable(NodeId id, long number) {
        Log log = log(id);
        while (!log.unsynced.isEmpty() && log.unsynced.peek().number <= number) {
            UnsyncedWrite written = log.unsynced.remove();
            log.durable = Optional.of(written.inEffect);
            log.hasEntries |= written.lastIndex > 0;
        }
    }

    /** Sets the source of the requested memberships that may still be appended. */
    void setRequestedMemberships(Supplier<List<Membership>> targets) {
        requested = targets;
    }

    // --- queries ---

    /** The latest committed membership. */
    Membership committed() {
        return committed.lastEntry().getValue();
    }

    /** The log index of the latest committed membership. */
    long committedIndex() {
        return committed.lastKey();
    }

    /** Whether this membership was ever committed. */
    boolean wasCommitted(Membership membership) {
        return committed.containsValue(membership);
    }

    /** Whether this membership was committed at this index or a later one. */
    boolean wasCommittedSince(Membership membership, long index) {
        return committed.tailMap(index, true).containsValue(membership);
    }

    /** The membership in effect at this committed index. */
    Membership committedAt(long index) {
        return committed.floorEntry(index).getValue();
    }

    /** The committed membership, and all that may still take effect after it. */
    List<Membership> possible() {
        List<Membership> possible = new ArrayList<>();
        possible.add(committed());
        uncommitted.values().forEach(possible::addAll);
        possible.addAll(requested.get());
        for (Membership membership : List.copyOf(possible)) {
            possible.addAll(afterAutomaticPromotions(membership));
        }
        return possible;
    }

    /**
     * Returns the memberships that can follow this one. The leader demotes a voter that lost its disk, and later
     * promotes it again without a request, one server at a time.
     */
    private List<Membership> afterAutomaticPromotions(Membership membership) {
        List<Membership> all = new ArrayList<>(List.of(membership));
        for (NodeId id : membership.learners()) {
            boolean wasVoter = committed.values().stream().anyMatch(earlier -> earlier.isVoter(id));
            if (wasVoter && !membership.isJoint()) {
                List.copyOf(all).forEach(before -> all.add(withPromoted(id, before)));
            }
        }
        return all.subList(1, all.size());
    }

    private static Membership withPromoted(NodeId learner, Membership membership) {
        SortedSet<NodeId> voters = new TreeSet<>(membership.voters());
        SortedSet<NodeId> learners = new TreeSet<>(membership.learners());
        voters.add(learner);
        learners.remove(learner);
        return new Membership(membership.members(), voters, new TreeSet<>(), learners);
    }

    /** Whether a server is in any {@linkplain #possible possible} membership. */
    boolean mayBelong(NodeId id) {
        return possible().stream().anyMatch(membership -> membership.contains(id));
    }

    /** Whether a membership with this address was ever appended to a log. */
    boolean hasAppended(String address) {
        return appendedAddresses.contains(address);
    }

    /** The latest term in which this server has led; 0 if it never has. */
    long lastTermLed(NodeId id) {
        return lastTermLedBy.getOrDefault(id, 0L);
    }

    /** Whether a server has stored no entry since it was created or wiped. */
    boolean hasEmptyLog(NodeId id) {
        Log log = logs.get(id);
        return log == null || !log.hasEntries;
    }

    /**
     * Whether every possible candidate has durably stored a committed membership that records this server's store id.
     * If so, a second vote that the server casts after losing its disk cannot elect a leader.
     */
    boolean isStoreRecordedByAll(NodeId id) {
        for (var entry : logs.entrySet()) {
            Optional<IndexedMembership> durable = entry.getValue().durable;
            boolean mayRequestItsVote = !entry.getKey().equals(id)
                    && durable.isPresent()
                    && durable.get().membership.isVoter(entry.getKey())
                    && durable.get().membership.isVoter(id);
            if (mayRequestItsVote
                    && (durable.get().membership.storeOf(id) == 0
                            || !durable.get().membership.equals(committed.get(durable.get().index)))) {
                return false;
            }
        }
        return true;
    }
}
