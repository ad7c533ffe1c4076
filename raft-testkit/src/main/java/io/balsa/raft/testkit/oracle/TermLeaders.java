package io.balsa.raft.testkit.oracle;

import java.util.HashMap;
import java.util.Map;

/** Records and checks the leader of each term (S1, S4). */
final class TermLeaders {

    private final Map<Long, StoreView> leaders = new HashMap<>(); // by term, with the leader's store; never iterated

    int count() {
        return leaders.size();
    }

    boolean hasLed(ServerView view, long term) {
        StoreView leader = leaders.get(term);
        return leader != null && leader.server.equals(view.id);
    }

    /** Checks a new leader against the membership in effect on it. */
    void onLeader(ServerView view, long term) {
        StoreView other = leaders.putIfAbsent(term, view.store());
        if (other != null && !other.equals(view.store())) {
            boolean isSameServer = other.server.equals(view.id);
            throw new Violation(
                    "S1",
                    view.id + " leads term " + term + ", as "
                            + (isSameServer ? "it did before" : other.server + " does"));
        }
        Electorate electorate = view.countedElectorate();
        if (!electorate.isElected(view.id, term)) {
            throw new Violation(
                    electorate.invariantViolatedByElection(view.id, term),
                    view.id + " leads term " + term + " without the votes of a quorum");
        }
        view.requireLeaderCompleteness(term);
        view.ledTerm = term;
    }
}
