package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.RaftCore;

/**
 * The state of a core after it has produced a Ready.
 *
 * @param membership the membership in effect
 * @param membershipIndex the log index of that membership
 * @param baseIndex the index after which the log begins
 * @param durableIndex the last index that the core considers durable
 */
record CoreState(Membership membership, long membershipIndex, long baseIndex, long durableIndex) {

    static CoreState of(RaftCore core) {
        return new CoreState(core.membership(), core.membershipIndex(), core.baseIndex(), core.durableIndex());
    }
}
