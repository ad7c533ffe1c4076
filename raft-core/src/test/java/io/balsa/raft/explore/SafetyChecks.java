package io.balsa.raft.explore;

import io.balsa.raft.explore.ServerGraph.View;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;

/** Checks the cluster-wide properties of figure 3.2, and their consequences, after every step. */
final class SafetyChecks {

    private final LogTree logs;
    private final Histories histories;
    private final Messages messages;
    private final View[] views;
    private final boolean checksAcknowledgements;

    SafetyChecks(Scope scope, LogTree logs, Histories histories, Messages messages) {
        this.logs = logs;
        this.histories = histories;
        this.messages = messages;
        views = new View[scope.servers()];
        checksAcknowledgements = scope.checksAcknowledgements();
    }

    /** Sets a server's state after the step that is checked next. */
    void set(int server, View view) {
        views[server] = view;
    }

    /**
     * Checks a step.
     *
     * @param server the server that took the step, counted from 0
     * @param before the server's state before the step
     * @param historyId the number of the history before the step
     * @return the number of the history after the step
     */
    int check(int server, View before, int historyId) {
        View after = views[server];
        if (after.equals(before)) {
            return historyId;
        }
        int nextHistory = historyId;
        if (after.leads()) {
            nextHistory = checkLeader(server, before, nextHistory);
        }
        if (after.written() != before.written() || after.durable() != before.durable()) {
            checkLogMatching(server);
        }
        Histories.History history = histories.get(nextHistory);
        if (after.commit() > logs.length(history.committedLogId())) {
            nextHistory = checkCommit(server, nextHistory);
            history = histories.get(nextHistory);
        }
        int ownCommitted = logs.upTo(after.written(), after.commit());
        if (!logs.isPrefix(ownCommitted, history.committedLogId())) {
            throw new Violation("S6: n" + (server + 1) + " has committed " + logs.text(ownCommitted)
                    + ", but the cluster has committed " + logs.text(history.committedLogId()));
        }
        if (after.durable() != before.durable()) {
            checkCommittedIsDurable(history);
        }
        return nextHistory;
    }

    private int checkLeader(int server, View before, int historyId) {
        View after = views[server];
        Histories.History history = histories.get(historyId);
        if (before.leads(after.term())) {
            if (!logs.isPrefix(before.written(), after.written())) {
                throw new Violation("S2: leader n" + (server + 1) + " changed its log from "
                        + logs.text(before.written()) + " to " + logs.text(after.written()));
            }
            return historyId;
        }
        int other = history.leaderOf(after.term());
        if (other != 0 && other != server + 1) {
            throw new Violation("S1: n" + other + " and n" + (server + 1) + " both lead term " + after.term());
        }
        int committedInEarlierTerms = 0;
        while (committedInEarlierTerms < history.commitTerms().size()
                && history.commitTerms().get(committedInEarlierTerms) < after.term()) {
            committedInEarlierTerms++;
        }
        int mustHave = logs.upTo(history.committedLogId(), committedInEarlierTerms);
        if (!logs.isPrefix(mustHave, after.written())) {
            throw new Violation("S4: n" + (server + 1) + " leads term " + after.term() + " with "
                    + logs.text(after.written()) + " but " + logs.text(mustHave) + " was committed before");
        }
        return histories.numberOf(history.withLeader(server + 1, after.term()));
    }

    private void checkLogMatching(int server) {
        View after = views[server];
        for (View other : views) {
            boolean match = logs.satisfyLogMatching(after.written(), other.written())
                    && logs.satisfyLogMatching(after.written(), other.durable())
                    && logs.satisfyLogMatching(after.durable(), other.written())
                    && logs.satisfyLogMatching(after.durable(), other.durable());
            if (!match) {
                throw new Violation("S3: two logs have the same position but not the same entries: "
                        + logs.text(after.written()) + logs.text(after.durable()) + logs.text(other.written())
                        + logs.text(other.durable()));
            }
        }
    }

    private int checkCommit(int server, int historyId) {
        View after = views[server];
        int committed = logs.upTo(after.written(), after.commit());
        if (!after.leads()) {
            throw new Violation("S7: n" + (server + 1) + " commits " + logs.text(committed) + " before any leader has");
        }
        Histories.History nextHistory =
                histories.get(historyId).withCommitted(committed, logs.length(committed), after.term());
        checkCommittedIsDurable(nextHistory);
        return histories.numberOf(nextHistory);
    }

    /** Checks that every committed entry is on the disks of a quorum. */
    private void checkCommittedIsDurable(Histories.History history) {
        int count = 0;
        for (View view : views) {
            count += logs.isPrefix(history.committedLogId(), view.durable()) ? 1 : 0;
        }
        if (2 * count <= views.length) {
            throw new Violation("S7: " + logs.text(history.committedLogId()) + " is committed, and is on the disks of "
                    + count + " servers");
        }
    }

    /** Checks that the entries that a follower acknowledges are on its disk, and match those of the term's leader. */
    void checkSent(int server, int message) {
        if (!checksAcknowledgements || !(messages.get(message) instanceof AppendEntriesAccepted accepted)) {
            return;
        }
        View leader = views[(int) accepted.to().value() - 1];
        int acknowledged = logs.upTo(views[server].durable(), accepted.matchIndex());
        boolean same =
                logs.length(acknowledged) == accepted.matchIndex() && logs.isPrefix(acknowledged, leader.written());
        if (leader.leads(accepted.term()) && !same) {
            throw new Violation("D3: n" + (server + 1) + " sends " + accepted + " but its disk has "
                    + logs.text(acknowledged) + " and the leader " + logs.text(leader.written()));
        }
    }
}
