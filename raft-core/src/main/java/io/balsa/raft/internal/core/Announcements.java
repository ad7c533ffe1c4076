package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Emits a core event whenever the role, term, leader or membership changes. */
final class Announcements {

    private final RaftCore core;
    private final Outbox outbox;
    private RaftRole lastRole;
    private long lastTerm;
    private @Nullable NodeId lastLeader;
    private Membership lastMembership;

    Announcements(RaftCore core, Outbox outbox) {
        this.core = core;
        this.outbox = outbox;
        lastRole = core.role();
        lastTerm = core.currentTerm();
        lastMembership = core.membership();
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object
    void update() {
        NodeId leader = core.leader().orElse(null);
        if (lastRole != core.role() || lastTerm != core.currentTerm() || !Objects.equals(lastLeader, leader)) {
            lastRole = core.role();
            lastTerm = core.currentTerm();
            lastLeader = leader;
            outbox.emit(new CoreEvent.RoleChanged(lastRole, lastTerm, core.leader()));
        }
        if (lastMembership != core.membership()) {
            lastMembership = core.membership();
            outbox.emit(new CoreEvent.MembershipChanged(lastMembership, core.membershipIndex()));
        }
    }
}
