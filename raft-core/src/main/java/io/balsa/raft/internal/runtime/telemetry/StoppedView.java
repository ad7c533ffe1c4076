package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.RaftRole;
import java.util.Optional;
import java.util.OptionalLong;

/** What a failed or closed node reports: its last state, without any claim about who leads. */
public final class StoppedView {

    private StoppedView() {}

    static RaftRole role(RaftRole last) {
        return last == RaftRole.LEARNER ? last : RaftRole.FOLLOWER;
    }

    public static RaftStatus status(RaftStatus last) {
        return new RaftStatus(
                last.identity(),
                role(last.role()),
                last.term(),
                Optional.empty(),
                last.commitIndex(),
                last.appliedIndex(),
                last.lastIndex(),
                last.membership(),
                last.membershipIndex(),
                last.diskFull());
    }

    public static MemberStatus member(MemberStatus last) {
        return new MemberStatus(
                last.id(),
                last.address(),
                last.priority(),
                role(last.role()),
                last.standing(),
                last.lastContact(),
                OptionalLong.empty());
    }
}
