package io.balsa.raft.internal.feature.history;

import io.balsa.raft.FeatureStatus;
import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** One round of asking all members which levels they support. Only replies that echo its nonce count. Runs on the consensus thread. */
public final class LevelSurvey {

    private static final int ATTEMPTS = 4;

    private final RaftCore core;
    private final HistoryProbes probes;
    private final long nonce;
    private final long retryNanos;
    private final SortedMap<NodeId, MessageHeader> replies = new TreeMap<>();
    private int rounds;
    private long deadlineNanos;

    public LevelSurvey(RaftCore core, HistoryParts history, long nonce, long timeoutNanos) {
        this.core = core;
        probes = history.probes();
        this.nonce = nonce;
        retryNanos = timeoutNanos / ATTEMPTS;
        replies.put(core.self(), history.headerWriter().header(core.self()));
    }

    public void onReply(LevelReply reply, MessageHeader header) {
        if (reply.nonce() == nonce && core.membership().contains(reply.from())) {
            replies.put(reply.from(), header);
        }
    }

    /** Probes the members that have not replied, if the next attempt is due. */
    public void poll(long nowNanos) {
        if (rounds == 0 || nowNanos - deadlineNanos >= 0) {
            rounds++;
            deadlineNanos = nowNanos + retryNanos;
            if (!isExpired()) {
                silent().forEach(member -> probes.probe(member, nonce));
            }
        }
    }

    public long earlierDeadline(long otherNanos) {
        return deadlineNanos - otherNanos < 0 ? deadlineNanos : otherNanos;
    }

    public boolean isExpired() {
        return rounds > ATTEMPTS;
    }

    /**
     * Whether all members have replied. The current membership counts, so that a member that was added during the
     * survey is asked too.
     */
    public boolean isComplete() {
        return replies.keySet().containsAll(core.membership().members().keySet());
    }

    /** The headers of the members that have replied, this node included. */
    SortedMap<NodeId, MessageHeader> replies() {
        return replies;
    }

    private SortedSet<NodeId> silent() {
        SortedSet<NodeId> silent = new TreeSet<>(core.membership().members().keySet());
        silent.removeAll(replies.keySet());
        return silent;
    }

    public FeatureStatus status(GroupState committed) {
        SortedMap<NodeId, SupportedLevels> supported = new TreeMap<>();
        replies.forEach((id, header) -> supported.put(id, header.supported()));
        supported.keySet().retainAll(core.membership().members().keySet());
        Optional<String> history =
                Optional.of(committed.history()).filter(History::exists).map(History::toString);
        return new FeatureStatus(committed.levels(), history, supported, silent());
    }

    /** The state that activating these levels leads to. A cluster without a history id gets one. */
    public GroupState activation(GroupState current, Levels levels) {
        return enrolling(current, levels).keeping(current.valueFormat());
    }

    private GroupState enrolling(GroupState current, Levels levels) {
        // Keep the initial stores until a membership entry repeats them, because until then a snapshot can get them
        // only from this state.
        if (current.requiresHistoryIds()
                || (core.membershipIndex() == 0 && !current.stores().ids().isEmpty())) {
            return new GroupState(
                    levels,
                    current.history(),
                    false,
                    current.stores(),
                    false,
                    current.policyPaused(),
                    false,
                    current.hashEpoch(),
                    current.skips());
        }
        History history = current.history().exists() ? current.history() : adoptOrCreateHistory();
        SortedMap<NodeId, Long> enrolled = new TreeMap<>();
        replies.forEach((id, header) -> {
            // An id that a deposed leader's activation chose will be overwritten, so the member's data still has none.
            boolean hasNoId = !header.history().exists() || (header.history().upgraded() && !header.established());
            if (hasNoId || header.history().id() == history.id()) {
                enrolled.put(id, header.storeId());
            }
        });
        return new GroupState(levels, history, false, enrolled);
    }

    /**
     * Adopts a history id that some member still has, or else creates one. If a cluster was bootstrapped with a member
     * of an older release, that release's snapshots drop the id, but only on some nodes.
     */
    private History adoptOrCreateHistory() {
        return replies.values().stream()
                .filter(header -> header.established() && !header.requiresHistoryIds())
                .map(header -> new History(
                        header.history().id(), true, header.history().forks()))
                .findFirst()
                .orElse(new History(nonce, true, List.of()));
    }
}
