package io.balsa.raft;

import java.util.concurrent.CompletableFuture;

/**
 * Inspects and raises a cluster's feature {@link Levels}. Upgrade every node first, then activate: until then any node can
 * be rolled back. A new cluster starts at the highest library level that its members support, and no cluster raises its
 * levels by itself.
 *
 * <p>Any thread may call these methods, and none blocks. Futures complete as those of {@link RaftNode} do.
 */
public interface FeatureAdmin {

    /**
     * Asks every member what it supports, and waits up to an election timeout for the replies. Works on any node.
     *
     * @return the status; or a {@link ProposalRefusedException} if too many such requests are pending, or a
     *     {@link NodeStoppedException}
     */
    CompletableFuture<FeatureStatus> status();

    /**
     * Raises the levels, permanently. Only the leader can, and only after every member, learners included, has replied that
     * it supports them. An application level above 1 needs library level 2. A library level from 2 is a minimum: a higher
     * one that is active stays so. Commands that were proposed on this node before the call run at the old levels. The call is safe to
     * repeat.
     *
     * @return the levels, once this node has applied them; or a {@link NotLeaderException}, a
     *     {@link ChangeRefusedException} that names the cause, a {@link ProposalRefusedException}, an
     *     {@link OutcomeUnknownException} or a {@link NodeStoppedException}
     */
    CompletableFuture<Levels> activate(Levels levels);

    /**
     * Accepts the difference that health reports as {@link RaftHealth.Kind#REPLICAS_DIFFER}. The report ends on every node, and replicas
     * are compared afresh from here on. This repairs no state and ends no quarantine. Only the leader can accept, from library
     * level 5. The call changes nothing if no difference is reported, so it is safe to repeat.
     *
     * @return completes once this node has applied the acceptance; or fails as {@link #activate} does
     */
    default CompletableFuture<Void> acceptDivergence() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node compares no results"));
    }
}
