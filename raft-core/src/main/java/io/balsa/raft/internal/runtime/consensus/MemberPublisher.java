package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Publishes the members and their replication progress. The consensus agent writes; any thread reads. */
public final class MemberPublisher {

    private static final int MAX_FORMER_MEMBERS = 64;

    private record View(
            Membership membership,
            long ownListedStore,
            RaftRole ownRole,
            Optional<NodeId> leader,
            boolean committed,
            long lastIndex,
            List<PeerProgress> followers,
            List<NodeId> awaitedForWitness,
            List<Member> former,
            long nanos) {

        @Nullable
        PeerProgress follower(NodeId id) {
            return followers.stream()
                    .filter(each -> each.id().equals(id))
                    .findAny()
                    .orElse(null);
        }
    }

    private final NodeId self;
    private final Clock clock;
    private final long intervalNanos;
    private boolean wasQuiescent; // used by the consensus agent only
    private volatile View view;
    private volatile List<NodeId> missingVoters = List.of();

    /** @param intervalNanos the maximum age of published follower progress */
    public MemberPublisher(Clock clock, long intervalNanos, RaftCore core) {
        this.self = core.self();
        this.clock = clock;
        this.intervalNanos = intervalNanos;
        this.view = capture(core, List.of());
    }

    /**
     * Publishes if the view has changed or is too old, and returns whether it did. Going quiescent counts as a change, because no later
     * cycle would replace old progress.
     */
    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object, so identity is a cheap test
    boolean publish(RaftCore core) {
        if (missingVoters != core.missingVoters()) {
            missingVoters = core.missingVoters();
        }
        View last = view;
        boolean same = last.membership == core.membership()
                && last.ownListedStore == core.storeOf(self)
                && last.ownRole == core.role()
                && last.leader.equals(core.leader())
                && last.committed == isCommitted(core)
                && wasQuiescent == core.isQuiescent();
        if (same && clock.nanoTime() - last.nanos < intervalNanos) {
            return false;
        }
        wasQuiescent = core.isQuiescent();
        view = capture(
                core, last.membership == core.membership() ? last.former : formerMembers(last, core.membership()));
        return true;
    }

    /** The latest members that have left, in removal order. */
    private static List<Member> formerMembers(View last, Membership current) {
        List<Member> all = new ArrayList<>(last.former);
        all.addAll(last.membership.members().values());
        all.removeIf(member -> current.contains(member.id()));
        return List.copyOf(all.subList(Math.max(0, all.size() - MAX_FORMER_MEMBERS), all.size()));
    }

    /** Publishes the followers' progress now. Other changes are left to {@link #publish}. */
    void refresh(RaftCore core) {
        View last = view;
        view = new View(
                last.membership,
                last.ownListedStore,
                last.ownRole,
                last.leader,
                last.committed,
                core.lastIndex(),
                core.followers(),
                core.awaitedForWitness(),
                last.former,
                clock.nanoTime());
    }

    /** See {@link RaftCore#missingVoters}. */
    public List<NodeId> missingVoters() {
        return missingVoters;
    }

    /** See {@link RaftCore#awaitedForWitness}. */
    public List<NodeId> awaitedForWitness() {
        return view.awaitedForWitness;
    }

    /** The followers' progress as last published, in the order of their ids. */
    public List<PeerProgress> followers() {
        return view.followers;
    }

    /** When the followers' progress was last published. */
    long publishedNanos() {
        return view.nanos;
    }

    private static boolean isCommitted(RaftCore core) {
        return core.membershipIndex() <= core.commitIndex();
    }

    private View capture(RaftCore core, List<Member> former) {
        return new View(
                core.membership(),
                core.storeOf(self),
                core.role(),
                core.leader(),
                isCommitted(core),
                core.lastIndex(),
                core.followers(),
                core.awaitedForWitness(),
                former,
                clock.nanoTime());
    }

    /**
     * The members' statuses, in the order of their ids. For a quiescent follower, the last contact is the last contact
     * with its host.
     */
    public List<MemberStatus> read(Function<NodeId, Optional<Duration>> quiescentContact) {
        View now = view;
        SortedMap<NodeId, Member> all = new TreeMap<>();
        now.former.forEach(member -> all.put(member.id(), member));
        all.putAll(now.membership.members());
        List<MemberStatus> members = new ArrayList<>();
        for (Member member : all.values()) {
            members.add(statusOf(member, now, quiescentContact.apply(member.id())));
        }
        return members;
    }

    /**
     * Reports the voters that lost their disks or log entries. Every node reports on itself, and a leader also reports
     * on its followers. The membership first lists a wiped voter with its old store. It then lists the node as a
     * learner with its new store, until the node has caught up (ADR 25).
     *
     * @param isBarred whether catching up would not return a member's vote; another report then gives the reason
     */
    public List<Problem> problems(boolean underRepair, long ownStoreId, BiPredicate<Membership, NodeId> isBarred) {
        View now = view;
        SortedMap<NodeId, Long> stores = new TreeMap<>(Map.of(self, ownStoreId));
        now.followers.forEach(follower -> stores.put(follower.id(), follower.storeId()));
        List<String> sentences = new ArrayList<>();
        if (underRepair) {
            sentences.add("this server lost log entries and cannot vote until a leader has replaced them");
        }
        stores.forEach((id, store) -> {
            if (hasLostStore(id, store, now) && !isBarred.test(now.membership, id)) {
                sentences.add("node " + id.value() + " lost its disk and cannot vote until it has caught up");
            }
        });
        return sentences.stream()
                .map(sentence -> new Problem(Kind.CANNOT_VOTE, sentence + "; do not stop another server"))
                .toList();
    }

    boolean hasLostOwnStore(long storeId) {
        return hasLostStore(self, storeId, view);
    }

    private boolean hasLostStore(NodeId id, long store, View now) {
        // While there is no leader, BootstrapHealth reports a lost store that only the first entry names.
        long listed = id.equals(self) && now.leader.isPresent() ? now.ownListedStore : now.membership.storeOf(id);
        return listed != 0 && (!now.membership.isVoter(id) || (store != 0 && store != listed));
    }

    private MemberStatus statusOf(Member member, View now, Optional<Duration> hostContact) {
        PeerProgress follower = now.follower(member.id());
        boolean own = member.id().equals(self);
        boolean leads = now.leader.isPresent() && now.leader.get().equals(self);
        Optional<Duration> contact = own ? Optional.of(Duration.ZERO) : Optional.empty();
        OptionalLong lag = own && leads ? OptionalLong.of(0) : OptionalLong.empty();
        if (follower != null) {
            contact = hostContact.isPresent()
                    ? hostContact
                    : Optional.of(Duration.ofNanos(follower.silentNanos() + (clock.nanoTime() - now.nanos)));
            lag = OptionalLong.of(Math.max(0, now.lastIndex - follower.matchIndex()));
        }
        return new MemberStatus(
                member.id(),
                member.address(),
                member.priority(),
                own ? now.ownRole : roleOf(member.id(), now),
                standingOf(member.id(), now),
                contact,
                lag);
    }

    private static RaftRole roleOf(NodeId id, View now) {
        if (now.leader.isPresent() && now.leader.get().equals(id)) {
            return RaftRole.LEADER;
        }
        return now.membership.isVoter(id) ? RaftRole.FOLLOWER : RaftRole.LEARNER;
    }

    private static MemberStatus.Standing standingOf(NodeId id, View now) {
        Membership membership = now.membership;
        PeerProgress follower = now.follower(id);
        if (!membership.contains(id)) {
            return follower != null || !now.committed ? MemberStatus.Standing.LEAVING : MemberStatus.Standing.LEFT;
        }
        boolean stays =
                membership.voters().contains(id) || membership.learners().contains(id);
        if (!stays) {
            return MemberStatus.Standing.LEAVING;
        }
        boolean votesSoon = membership.isJoint()
                && membership.voters().contains(id)
                && !membership.outgoingVoters().contains(id);
        boolean isNew = follower != null
                && membership.isLearner(id)
                && (follower.receivesSnapshot() || follower.matchIndex() == 0);
        return votesSoon || isNew ? MemberStatus.Standing.JOINING : MemberStatus.Standing.ACTIVE;
    }
}
