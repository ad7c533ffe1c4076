package io.balsa.raft.core;

import io.balsa.raft.cluster.Membership;

/** Emits a notice whenever the role, term, leader or membership changes. */
final class Announcements {

    private final RaftCore core;
    private final Outbox outbox;
    private Notice.RoleChanged lastRole;
    private Membership lastMembership;

    Announcements(RaftCore core, Outbox outbox) {
        this.core = core;
        this.outbox = outbox;
        lastRole = role();
        lastMembership = core.membership();
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object
    void update() {
        boolean sameRole = lastRole.role() == core.role()
                && lastRole.term() == core.currentTerm()
                && lastRole.leader().equals(core.leader());
        if (!sameRole) {
            lastRole = role();
            outbox.emit(lastRole);
        }
        if (lastMembership != core.membership()) {
            lastMembership = core.membership();
            outbox.emit(new Notice.MembershipChanged(lastMembership, core.membershipIndex()));
        }
    }

    private Notice.RoleChanged role() {
        return new Notice.RoleChanged(core.role(), core.currentTerm(), core.leader());
    }
}
