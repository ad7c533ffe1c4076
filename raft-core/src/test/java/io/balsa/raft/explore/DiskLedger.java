package io.balsa.raft.explore;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.explore.DiskGraph.Edge;
import io.balsa.raft.explore.DiskGraph.Vertex;
import io.balsa.raft.explore.DiskNode.Held;
import io.balsa.raft.explore.DiskNode.Packet;
import io.balsa.raft.explore.DiskNode.View;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.storage.EntryKind;
import java.util.ArrayList;
import java.util.List;

/**
 * What has happened in a run, whether or not any disk remembers it. Checks H1, H3 and H4 against that record. Immutable.
 *
 * @param closed the windows that have closed
 */
record DiskLedger(List<Commit> commits, List<Window> closed, long hash) {

    static final DiskLedger EMPTY = new DiskLedger(List.of(), List.of(), 0);
    static final String LOST_COMMAND = "H4: a leader lacks the committed COMMAND";

    /** @param term the term in which the entry was committed */
    record Commit(long history, Held entry, long term) {}

    /** The time in which a voter that the history's first entry does not name must keep its disk. */
    record Window(long history, NodeId voter) {}

    /** Checks a step, and returns the ledger after it. The nodes are those after the step. */
    DiskLedger after(Edge edge, Vertex[] nodes, DiskScope scope) {
        View before = edge.source().view;
        View now = edge.target().view;
        checkEvidence(edge);
        DiskLedger next = this;
        for (int index = (int) before.commit(); index < now.commit(); index++) {
            next = next.with(new Commit(now.history(), now.log().get(index), now.term()));
        }
        for (int i = next.commits.size() - 1; i >= 0; i--) {
            checkKept(next.commits.get(i), before, now, nodes);
        }
        for (Vertex other : nodes) {
            checkPair(now, other.view, scope);
        }
        for (NodeId voter : now.absent()) {
            next = now.named().contains(voter) ? next.closing(new Window(now.history(), voter), nodes) : next;
        }
        return next;
    }

    private static void checkPair(View one, View other, DiskScope scope) {
        if (one.history() == other.history()) {
            if (one.leads() && other.leads() && one.term() == other.term() && one.store() != other.store()) {
                throw new Violation("S1: a second leader beside " + other);
            }
        } else if (!scope.startsByMajority() && one.established() && other.established()) {
            throw new Violation("H3: a second history is committed beside " + other);
        }
    }

    private static void checkEvidence(Edge edge) {
        View before = edge.source().view;
        if (before.log().isEmpty() && before.origin().heardOf() != 0) {
            boolean votes = edge.stimulus() instanceof Packet packet
                    && packet.body() instanceof RequestVote request
                    && request.last().index() == 0
                    && edge.sent().stream().anyMatch(Packet::isVote);
            if (votes || edge.target().view.leads()) {
                throw new Violation("H3: a node that knows of a history helps to start another");
            }
        }
    }

    private static void checkKept(Commit commit, View before, View now, Vertex[] nodes) {
        for (Vertex node : nodes) {
            View view = node.view;
            if (view.leads()
                    && view.history() == commit.history
                    && view.term() >= commit.term
                    && !view.holds(commit.entry)) {
                throw new Violation("H4: a leader lacks the committed " + commit.entry + ": " + view);
            }
        }
        // A node that has only no-ops, and does not know that they are committed, may still follow another history.
        boolean mayLeave =
                !before.established() && now.history() != commit.history && commit.entry.kind() == EntryKind.NO_OP;
        if (before.store() == now.store() && before.holds(commit.entry) && !now.holds(commit.entry) && !mayLeave) {
            throw new Violation("H1: the committed " + commit.entry + " is overwritten");
        }
    }

    private DiskLedger with(Commit commit) {
        for (Commit known : commits) {
            if (known.history == commit.history && known.entry.index() == commit.entry.index()) {
                if (!known.entry.equals(commit.entry)) {
                    throw new Violation("H4: " + commit + " contradicts " + known);
                }
                return this;
            }
        }
        return new DiskLedger(plus(commits, commit), closed, hash + Hashing.of(commit.entry.prefix() + commit.term));
    }

    /** A window closes once every other member has stored an entry that names the voter's store. */
    private DiskLedger closing(Window window, Vertex[] nodes) {
        for (Vertex node : nodes) {
            if (!node.id.equals(window.voter)
                    && !(node.view.history() == window.history
                            && node.view.named().contains(window.voter))) {
                return this;
            }
        }
        return closed.contains(window)
                ? this
                : new DiskLedger(commits, plus(closed, window), hash + Fingerprint.of(window));
    }

    boolean isInWindow(NodeId voter, Vertex[] nodes) {
        for (Vertex node : nodes) {
            if (node.view.absent().contains(voter) && !closed.contains(new Window(node.view.history(), voter))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the node has copied the start of a history, and lacks that history's committed command. */
    boolean isHalfCopied(View node) {
        return node.isReplacement()
                && commits.stream()
                        .anyMatch(commit -> commit.history == node.history()
                                && commit.entry.kind() == EntryKind.COMMAND
                                && !node.holds(commit.entry));
    }

    boolean hasCommand() {
        return commits.stream().anyMatch(commit -> commit.entry.kind() == EntryKind.COMMAND);
    }

    private static <T> List<T> plus(List<T> list, T element) {
        List<T> longer = new ArrayList<>(list);
        longer.add(element);
        return longer;
    }
}
