package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.health.Move;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Keeps the transport's peer list current. The list holds the members, departing followers, and a leader that is not
 * yet in the local membership. Until this node is a member, the list also holds the seeds: the members that the node
 * was configured with. {@link LearnerLinks} says which of them need no standing link.
 *
 * <p>Also advertises this node's address to peers whose membership is out of date. Runs on the consensus thread.
 */
public final class Peers {

    private final NodeId self;
    private final Transport transport;
    private final Membership given;
    private final UnaryOperator<Member> overrides;
    private final Optional<Move> move;
    private final Map<NodeId, Member> known = new SmallMap<>(); // current and recent peers
    private Membership membership;
    private Optional<Member> own; // this server's entry in the latest membership that contained this server
    private Optional<Member> configured = Optional.empty(); // a self-managed server knows its own address
    private boolean joining;
    private boolean probing;
    private Optional<String> advertised = Optional.empty();
    private Optional<NodeId> leader = Optional.empty();
    private List<NodeId> followers = List.of();
    private Optional<List<Member>> announced = Optional.empty();
    private Set<NodeId> onDemand = Set.of();

    /**
     * Announces nothing yet.
     *
     * @param given the members that this server was built with
     * @param stored the state that the core starts from
     * @param overrides replaces a member's address with one configured on this server
     * @param moveFrom finds this server's move, given the stored memberships from the oldest to the latest
     */
    public Peers(
            NodeId self,
            Transport transport,
            Membership given,
            StoredState stored,
            UnaryOperator<Member> overrides,
            Function<List<Membership>, Optional<Move>> moveFrom) {
        this.self = self;
        this.transport = transport;
        this.given = given;
        this.overrides = overrides;
        membership = stored.snapshot().map(SnapshotInfo::membership).orElse(stored.initialMembership());
        own = membership.member(self);
        List<Membership> history = new ArrayList<>(List.of(stored.initialMembership(), membership));
        long snapshotIndex =
                stored.snapshot().map(SnapshotInfo::membershipIndex).orElse(0L);
        for (LogEntry entry : stored.memberships()) {
            if (entry.index() > snapshotIndex) {
                adopt(Membership.decode(entry.data()));
                history.add(membership);
            }
        }
        known.putAll(given.members());
        known.putAll(membership.members());
        move = moveFrom.apply(history);
    }

    /** The move that this server found when it started. Called by any thread. */
    public Optional<Move> move() {
        return move;
    }

    /** Updates the peer list if the membership or the leader has changed. */
    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object, so identity is a cheap test
    void learn(RaftCore core) {
        if (membership != core.membership() || !leader.equals(core.leader())) {
            refresh(core, core.followers());
        }
    }

    /** Updates the peer list if the membership, the leader or the followers have changed. */
    @SuppressWarnings("ReferenceEquality")
    void refresh(RaftCore core, List<PeerProgress> latest) {
        boolean same =
                membership == core.membership() && leader.equals(core.leader()) && followers.size() == latest.size();
        for (int i = 0; same && i < latest.size(); i++) {
            same = followers.get(i).equals(latest.get(i).id());
        }
        if (same) {
            return;
        }
        followers = latest.isEmpty()
                ? List.of()
                : latest.stream().map(PeerProgress::id).toList();
        adopt(core.membership());
        leader = core.leader();
        known.putAll(membership.members());
        announce();
    }

    /**
     * Adopts the membership, but keeps this server's address if the membership omits this server. A server whose
     * removal is not committed yet may still have to lead.
     */
    private void adopt(Membership latest) {
        membership = latest;
        if (latest.contains(self)) {
            own = latest.member(self);
        }
    }

    /**
     * Advertises this member's address whatever the membership says, and keeps the seeds in the peer list. Called
     * before the first {@link #announce}.
     */
    public void joinAs(Member member) {
        configured = Optional.of(member);
        joining = true;
    }

    /**
     * Sets whether this node is sending join probes. A member connects to seeds that are not members only while it probes
     * them.
     */
    public void setJoining(boolean on) {
        if (joining != on) {
            joining = on;
            announce();
        }
    }

    /** Sets whether this node probes the seeds that are not members, and must therefore connect to them. */
    public void setProbing(boolean on) {
        if (probing != on) {
            probing = on;
            announce();
        }
    }

    /** Peers dial the membership's address first, so advertising a move only gives them a second one to try. */
    private void advertise() {
        Optional<String> address = move.filter(
                        pending -> own.filter(pending::isMissingFrom).isPresent())
                .map(Move::to)
                .or(() -> configured.or(() -> own).map(overrides).map(Member::address));
        if (!address.equals(advertised)) {
            advertised = address;
            address.ifPresent(transport::advertise);
        }
    }

    /**
     * Passes this node's address and the peer list to the transport if they have changed. The first call passes both.
     */
    public void announce() {
        advertise();
        NavigableMap<NodeId, Member> named = new TreeMap<>();
        if (joining || probing || !membership.contains(self)) {
            named.putAll(given.members());
        }
        leader.map(known::get).ifPresent(member -> named.put(member.id(), member));
        for (NodeId follower : followers) {
            Member member = known.get(follower);
            if (member != null) {
                named.put(member.id(), member);
            }
        }
        named.putAll(membership.members());
        named.remove(self);
        known.keySet().removeIf(id -> !named.containsKey(id) && !given.members().containsKey(id));
        List<Member> others = new ArrayList<>(named.values());
        others.replaceAll(overrides);
        Set<NodeId> unneeded = unneededPeers();
        if (announced.isEmpty() || !others.equals(announced.get()) || !unneeded.equals(onDemand)) {
            announced = Optional.of(List.copyOf(others));
            onDemand = Set.copyOf(unneeded);
            transport.connectOnDemand(onDemand);
            transport.members(announced.get());
        }
    }

    /**
     * The leader may be a learner in a stale membership. A node that is not at its listed address is found only by the peers that
     * it dials, so without a leader it dials them all.
     */
    private Set<NodeId> unneededPeers() {
        boolean moved = own.isPresent() && !Endpoint.isSame(own.get().address(), advertised.orElse(""));
        if (moved && leader.isEmpty()) {
            return Set.of();
        }
        Set<NodeId> unneeded = LearnerLinks.onDemand(membership, self);
        leader.ifPresent(unneeded::remove);
        followers.forEach(unneeded::remove); // a leader that is being demoted still replicates
        return unneeded;
    }

    public Optional<Member> member(NodeId id) {
        return membership
                .member(id)
                .or(() -> Optional.ofNullable(known.get(id)))
                .map(overrides);
    }

    public NotLeaderException notLeader() {
        return new NotLeaderException(leader.filter(id -> !id.equals(self)).flatMap(this::member));
    }
}
