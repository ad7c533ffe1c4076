package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One evaluation of a {@link MembershipPolicy}: a function from a membership and its members' condition to the next
 * change.
 *
 * <p>A learner with a store id is a voter that lost its disk. The core promotes that learner again automatically, so
 * the planner counts it as a voter.
 */
public final class Planner {

    /**
     * A member as its leader sees it.
     *
     * @param responds whether the member has replied within an election timeout
     * @param stable whether the member is healthy now, and has been for long enough to become a voter
     */
    public record Peer(Duration silence, boolean responds, boolean stable) {}

    private static final Peer UNKNOWN = new Peer(Duration.ZERO, false, false);

    private final MembershipPolicy policy;
    private final Membership membership;
    private final Map<NodeId, Peer> peers;
    private final List<Member> voters = new ArrayList<>(); // the longest silence first
    private final List<Member> learners = new ArrayList<>();
    private final List<Member> spares = new ArrayList<>(); // the highest priority first
    private final List<String> failures = new ArrayList<>();

    public Planner(MembershipPolicy policy, Membership membership, Map<NodeId, Peer> peers) {
        this.policy = policy;
        this.membership = membership;
        this.peers = peers;
        for (Member member : membership.members().values()) {
            if (membership.isVoter(member.id()) || member.storeId() != 0) {
                voters.add(member);
            } else {
                learners.add(member);
                if (peer(member).stable && isEligible(member)) {
                    spares.add(member);
                }
            }
        }
        voters.sort(Comparator.comparing(this::silence).reversed());
        spares.sort(Comparator.comparingInt(Member::priority).reversed());
    }

    private boolean isEligible(Member member) {
        try {
            return policy.isEligible(member);
        } catch (RuntimeException e) {
            failures.add(name(member) + " is not promoted, because the policy's test of eligibility threw " + e);
            return false;
        }
    }

    /** The steps of the next change; empty if there is nothing to do. The membership must not be joint. */
    public List<Decision> decide(Optional<Member> joiner) {
        if (!hasQuorum()) {
            return List.of();
        }
        if (!spares.isEmpty() && silence(voters.getFirst()).compareTo(policy.replaceAfter()) >= 0) {
            return replace(voters.getFirst(), spares.getFirst());
        }
        if (joiner.isPresent()) {
            return List.of(new Decision(Decision.Action.ADD, joiner.get(), "it asked to join"));
        }
        if (voters.size() < policy.voters() && spares.size() >= growth()) {
            return spares.subList(0, growth()).stream()
                    .map(spare -> new Decision(Decision.Action.PROMOTE, spare, shortage()))
                    .toList();
        }
        return learners.stream()
                .filter(learner -> silence(learner).compareTo(policy.removeAfter()) >= 0)
                .limit(1)
                .map(learner -> new Decision(Decision.Action.REMOVE, learner, silent(learner)))
                .toList();
    }

    /**
     * Whether a majority of the voters responds. Nothing is decided otherwise, because a change that was appended
     * without a quorum would take effect whenever the voters return.
     */
    private boolean hasQuorum() {
        long responding = membership.voters().stream()
                .filter(id -> peers.getOrDefault(id, UNKNOWN).responds)
                .count();
        return 2 * responding > membership.voters().size();
    }

    /**
     * Promotes the spare, and demotes the voter. A voter that lost its disk is removed instead: it is already a
     * learner, and the core would promote it again if it stayed.
     */
    private List<Decision> replace(Member voter, Member spare) {
        Decision.Action action = membership.isVoter(voter.id()) ? Decision.Action.DEMOTE : Decision.Action.REMOVE;
        return List.of(
                new Decision(Decision.Action.PROMOTE, spare, silent(voter)),
                new Decision(action, voter, silent(voter) + ", and " + name(spare) + " replaces it"));
    }

    /**
     * How many voters to add in one step, so that their number becomes odd. An even number of voters tolerates no more
     * failures than one voter fewer.
     */
    private int growth() {
        return voters.size() % 2 == 0 ? 1 : 2;
    }

    /**
     * What the policy will do, or cannot do, in words for operators.
     *
     * @param notable the shortest silence of a member that is mentioned
     */
    public List<String> pending(Duration notable) {
        List<String> pending = new ArrayList<>(failures);
        int sparesLeft = spares.size();
        for (Member voter : voters) {
            if (isNotable(voter, notable)) {
                pending.add(silent(voter)
                        + (sparesLeft > 0
                                ? "; " + name(spares.get(spares.size() - sparesLeft)) + " replaces it after "
                                        + format(policy.replaceAfter())
                                : ", and no spare can replace it; start it again, or start a node with a new id"));
                sparesLeft--;
            }
        }
        if (voters.size() < policy.voters()) {
            pending.add(shortage() + "; its next step takes " + growth()
                    + " eligible learner(s) that have caught up, and it has " + spares.size());
        } else if (voters.size() > policy.voters()) {
            pending.add("the cluster has " + voters.size() + " voters, but only " + policy.voters()
                    + " are wanted; the policy never lowers their number, so demote or remove the surplus");
        }
        for (Member learner : learners) {
            if (isNotable(learner, notable)) {
                pending.add(silent(learner) + "; this learner is removed after " + format(policy.removeAfter()));
            }
        }
        return pending;
    }

    private boolean isNotable(Member member, Duration notable) {
        return silence(member).compareTo(notable) >= 0;
    }

    private String shortage() {
        return "the cluster has " + voters.size() + " of " + policy.voters() + " wanted voters";
    }

    private String silent(Member member) {
        return name(member) + " has been silent for " + format(silence(member));
    }

    private Peer peer(Member member) {
        return peers.getOrDefault(member.id(), UNKNOWN);
    }

    private Duration silence(Member member) {
        return peer(member).silence;
    }

    private static String name(Member member) {
        return "node " + member.id().value();
    }

    private static String format(Duration time) {
        if (time.toHours() >= 10) {
            return time.toHours() + " h";
        } else if (time.toMinutes() >= 10) {
            return time.toMinutes() + " min";
        }
        return time.toSeconds() >= 10 ? time.toSeconds() + " s" : time.toMillis() + " ms";
    }
}
