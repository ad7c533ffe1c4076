package io.balsa.raft.explore;

import static io.balsa.raft.explore.Scope.Budget.CRASHES;
import static io.balsa.raft.explore.Scope.Budget.DUPLICATES;
import static io.balsa.raft.explore.Scope.Budget.ELECTIONS;
import static io.balsa.raft.explore.Scope.Budget.LEADER_TIMEOUTS;
import static io.balsa.raft.explore.Scope.Budget.PROPOSALS;

import java.util.stream.Stream;

/** The scopes that are explored. Every new leader appends a no-op, so logs have entries even without proposals. */
final class Scopes {

    private Scopes() {}

    /** Scopes that take seconds in total. */
    static Stream<Scope> small() {
        return Stream.of(
                twoServers("two servers, three terms")
                        .maxTerm(3)
                        .atMost(3, ELECTIONS)
                        .atMost(1, CRASHES)
                        .atMost(1, DUPLICATES),
                twoServers("Readies of two inputs")
                        .inputsPerReady(2)
                        .maxTerm(2)
                        .atMost(2, ELECTIONS)
                        .atMost(1, PROPOSALS)
                        .atMost(1, CRASHES),
                twoServers("heartbeats")
                        .withHeartbeats()
                        .atMost(2, ELECTIONS)
                        .atMost(1, PROPOSALS)
                        .atMost(1, CRASHES)
                        .atMost(1, LEADER_TIMEOUTS),
                twoServers("PreVote and CheckQuorum")
                        .preVote()
                        .maxTerm(2)
                        .atMost(2, ELECTIONS)
                        .atMost(1, CRASHES),
                threeServers("a split vote")
                        .atMost(2, ELECTIONS)
                        .atMost(1, PROPOSALS)
                        .atMost(1, CRASHES),
                threeServers("three servers").maxTerm(2).atMost(2, ELECTIONS),
                figure3_7().atMost(1, ELECTIONS));
    }

    /** The scope that combines proposals, crashes and duplicates, which takes too long for CI. */
    static Scope medium() {
        return twoServers("two servers")
                .maxTerm(2)
                .atMost(2, ELECTIONS)
                .atMost(1, PROPOSALS)
                .atMost(1, CRASHES)
                .atMost(1, DUPLICATES);
    }

    /** Scopes of up to 22 million states each, which take ten minutes in total and several gigabytes. */
    static Stream<Scope> large() {
        return Stream.of(
                twoServers("two servers, two commands")
                        .maxTerm(2)
                        .atMost(2, ELECTIONS)
                        .atMost(2, PROPOSALS)
                        .atMost(1, DUPLICATES),
                threeServers("three servers, a crash")
                        .maxTerm(2)
                        .atMost(2, ELECTIONS)
                        .atMost(1, CRASHES),
                threeServers("three servers, a command")
                        .maxTerm(2)
                        .atMost(2, ELECTIONS)
                        .atMost(1, PROPOSALS),
                threeServers("three servers, PreVote and CheckQuorum")
                        .preVote()
                        .maxTerm(1)
                        .atMost(2, ELECTIONS)
                        .atMost(1, CRASHES),
                figure3_7().atMost(2, ELECTIONS));
    }

    private static Scope twoServers(String name) {
        return Scope.of(name, 2);
    }

    private static Scope threeServers(String name) {
        return Scope.of(name, 3);
    }

    /**
     * The logs of figure 3.7 (b), with three servers that are all in term 2. Server 1 has an entry of term 1, server 2
     * has an entry of term 2 at the same index, and server 3 has an empty log. Server 1 may win term 3 and replicate
     * its entry to a majority. Server 2 can still overwrite that entry in term 4.
     */
    private static Scope figure3_7() {
        return threeServers("figure 3.7")
                .startingWith(2, 1)
                .startingWith(2, 2)
                .startingWith(2)
                .maxTerm(4);
    }
}
