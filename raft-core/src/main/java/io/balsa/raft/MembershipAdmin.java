package io.balsa.raft;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the membership (dissertation chapter 4). Call it on the leader.
 *
 * <p>A change takes effect when the leader appends it, one at a time. The future completes once it is committed and, if
 * several voters changed, joint consensus has ended. A refused change has no effect, except that a new voter that was
 * still catching up remains a learner. A valid change waits up to two election timeouts for the leader's own entries to
 * commit, so it can be requested as soon as the leader is elected. A change that removes or demotes the leader first waits until the
 * commands that were proposed before it are appended. Other changes overtake waiting commands.
 *
 * <p>While a change waits for a new voter to catch up, other changes and leadership transfers proceed. A later change
 * that has other plans for one of its servers, such as removing or readdressing the new one, ends it with
 * {@link io.balsa.raft.cluster.ChangeRefusal#SUPERSEDED}. So does any other change, if the waiting one is conditional.
 *
 * <p>A learner that has caught up but still restores a snapshot is promoted when its restore ends, or at the latest when
 * {@link RaftConfig#catchUpTimeout} does. It is promoted at once if the cluster needs its vote to tolerate a failure.
 *
 * <p>Each future yields the new membership, or fails with {@link ChangeRefusedException}, {@link NotLeaderException} or
 * {@link NodeStoppedException}. It fails with {@link OutcomeUnknownException} if this node loses leadership; the next
 * leader may or may not finish the change. {@link #ensure} finishes it in either case.
 *
 * <p><b>Threads.</b> Any thread may call these methods, and none blocks. Invalid arguments throw at once; an address
 * that the transport cannot use throws {@link IllegalArgumentException}.
 */
public interface MembershipAdmin {

    /** Adds a non-voting member. Start it with {@link RaftNode.Builder#join}. */
    CompletableFuture<Membership> addLearner(long id, String address);

    /**
     * Adds a learner and promotes it if it catches up within {@link RaftConfig#catchUpTimeout}. Start it with
     * {@link RaftNode.Builder#join}.
     */
    CompletableFuture<Membership> addVoter(long id, String address);

    /** Promotes a learner to voter. Its log must have caught up; the change waits for its restore. */
    CompletableFuture<Membership> promote(long id);

    /** Demotes a voter to learner. */
    CompletableFuture<Membership> demote(long id);

    /** Removes a server. If it is the leader itself, it steps down once that is committed. */
    CompletableFuture<Membership> remove(long id);

    /** Atomically replaces a member with a new voter, once that voter has caught up. The new voter gets the member's priority. */
    CompletableFuture<Membership> replace(long oldId, long newId, String address);

    /** Changes a member's address. */
    CompletableFuture<Membership> changeAddress(long id, String address);

    /** Sets a member's election {@link io.balsa.raft.cluster.Member#priority}. */
    CompletableFuture<Membership> setPriority(long id, int priority);

    /** Makes several changes atomically. */
    CompletableFuture<Membership> change(MembershipChange change);

    /**
     * Like {@link #change}, but safe to repeat: it makes the steps that remain, and succeeds if a quorum confirms that none does.
     *
     * <ul>
     *   <li>Adding a voter waits for a learner with that id and address, and promotes it. If it is a voter already, it must
     *       reply and be able to vote. Priority 0 keeps an existing member's priority.
     *   <li>Removing a non-member succeeds only if the leader remembers it as a member, or if its replacement votes. A
     *       replacement is refused if another server has taken the removed voter's place.
     *   <li>A new leader, an uncommitted change, a transfer or a lagging learner to promote delays the request for up to two
     *       election timeouts before it is refused.
     *   <li>A condition on the membership index still applies, and an earlier attempt changes that index.
     * </ul>
     *
     * <p>The default implementation, which a node does not use, calls {@link #change}.
     */
    default CompletableFuture<Membership> ensure(MembershipChange change) {
        return change(change);
    }

    /**
     * Starts a new cluster from its initial members, which must all be running and empty. Call it on any one initial voter, from
     * an operator's command and never from start-up code: nodes that have all lost their disks look like a new cluster. A cluster
     * whose nodes have an {@linkplain RaftNode.Builder#explicitBootstrap explicit bootstrap} starts in no other way. Safe to repeat.
     *
     * <p>The future yields the {@linkplain RaftNode#historyId history id}, at once if this node already has one. It fails within
     * about five election timeouts: with {@link ChangeRefusedException} for a {@linkplain
     * io.balsa.raft.cluster.ChangeRefusal#MEMBER_SILENT silent member}, an {@linkplain
     * io.balsa.raft.cluster.ChangeRefusal#HISTORY_EXISTS existing cluster} or {@linkplain
     * io.balsa.raft.cluster.ChangeRefusal#MEMBERSHIP_HAS_CHANGED different member lists}, or with {@link OutcomeUnknownException}.
     *
     * @throws UnsupportedOperationException only from the default implementation, which a node does not use
     */
    default CompletableFuture<String> bootstrap() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot bootstrap a cluster");
    }

    /**
     * Like {@link #bootstrap}, but also if empty members have heard of this history. Use it only if that cluster's data is lost
     * or unwanted. It still fails if an initial member holds data.
     *
     * @param lostHistoryId the history id that the members' health reports
     * @throws IllegalArgumentException unless the id has 16 hexadecimal digits
     * @throws UnsupportedOperationException only from the default implementation, which a node does not use
     */
    default CompletableFuture<String> bootstrapDespite(String lostHistoryId) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot bootstrap a cluster");
    }

    /** The policy that this node applies while it leads; empty if it is not {@linkplain RaftNode.Builder#selfManaged self-managed}. */
    default Optional<MembershipPolicy> policy() {
        return Optional.empty();
    }

    /**
     * Pauses the {@link MembershipPolicy} for maintenance: no node is added, promoted, replaced or removed unless an operator asks. The
     * pause is replicated, and lasts until {@link #resumePolicy}, across elections and restarts. It needs library level 3, and waits up to
     * an election timeout for a change that is being committed. Safe to repeat.
     *
     * @throws UnsupportedOperationException if this node is not {@linkplain RaftNode.Builder#selfManaged self-managed}
     */
    default CompletableFuture<Void> pausePolicy() {
        throw new UnsupportedOperationException(getClass().getName() + " has no membership policy");
    }

    /**
     * Ends a {@linkplain #pausePolicy pause}. Silence during the pause counts, so start the stopped nodes first. Safe to repeat.
     *
     * @throws UnsupportedOperationException as for {@link #pausePolicy}
     */
    default CompletableFuture<Void> resumePolicy() {
        throw new UnsupportedOperationException(getClass().getName() + " has no membership policy");
    }
}
