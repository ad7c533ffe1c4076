package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.core.Ready;
import io.balsa.raft.identity.Report;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.message.HistoryMessage;
import io.balsa.raft.message.HistoryRefusal;
import io.balsa.raft.message.LeaderProbe;
import io.balsa.raft.message.LeaderReply;
import io.balsa.raft.message.LevelProbe;
import io.balsa.raft.message.LevelReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.MessageCodec;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.RemovalInquiry;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.NodeLog;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.InputObserver;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.consensus.StampCodec;
import io.balsa.raft.runtime.state.GroupState;
import io.balsa.raft.runtime.state.ReplicatedState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stamps outgoing frames, and filters incoming messages. The core sees no message from another history, at unsupported
 * levels, or meant for a lost store. Runs on the consensus thread; any thread may call {@link #stampFor} and
 * {@link #problems}.
 */
public final class HistoryGate implements MessageFilter, InputObserver {

    /** A problem is reported for this many election timeouts after it was last seen. */
    private static final int PROBLEM_TIMEOUTS = 10;

    private static final int MAX_ENCODED = 16;
    private static final byte[] NO_STAMP = {};

    private enum Release {
        UNKNOWN,
        /** The peer's reply to a probe had no stamp, so the peer runs a release that cannot decode stamps. */
        BASELINE,
        STAMPING
    }

    private record Finding(RaftHealth.Problem problem, long nanos) {}

    /** The facts about the log and this node that senders on other threads need to build a stamp. */
    private record View(
            GroupState latest,
            Levels committed,
            boolean established,
            boolean alwaysStamp,
            Readiness readiness,
            int load) {
        @SuppressWarnings("ReferenceEquality") // an unchanged state is the same object
        boolean isSameAs(View other) {
            return latest == other.latest
                    && committed == other.committed
                    && established == other.established
                    && alwaysStamp == other.alwaysStamp
                    && readiness == other.readiness
                    && load == other.load;
        }

        Optional<String> historyId() {
            return established ? Optional.of(latest.history().toString()) : Optional.empty();
        }
    }

    /**
     * The encoded stamp for one peer, shared by all frames to that peer until the view changes. The stamps for all
     * peers form a linked list.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Encoded(
            View view, long peer, byte[] stamp, @Nullable Encoded next) {}

    private static final class Link {
        private volatile Release release = Release.UNKNOWN;
        private volatile boolean hasHistory;
        private volatile int maxLibrary;
        private volatile @Nullable Finding finding;
        private long nextProbeNanos;
        private long nextNoticeNanos;

        Link(long nowNanos) {
            nextProbeNanos = nowNanos;
            nextNoticeNanos = nowNanos;
        }
    }

    private final RaftCore core;
    private final GroupLog log;
    private final HistoryRules rules;
    private final BootstrapGuard bootstrap;
    private final BootstrapHealth bootstrapHealth;
    private final SeatProbes seat;
    private final Transport transport;
    private final SupportedLevels supported;
    private final Clock clock;
    private final NodeLog nodeLog;
    private final long storeId;
    private final long timeoutNanos;
    private final Map<NodeId, Link> links = new SmallMap<>();
    private volatile View view;
    private volatile @Nullable Encoded encoded;
    /** Cached from the view, because an endpoint asks for the id with every command. */
    private volatile Optional<String> historyId;

    private volatile LogPosition lastWhenAsked = LogPosition.ZERO; // the end of the log at the latest RequestVote
    // The committed history id and the packed levels, both as of the last call of isSteady.
    private long steadyHistory;
    private long steadyLevels;
    private Supplier<Readiness> readiness = () -> Readiness.READY;
    private IntSupplier load = () -> 0;
    private long nextRoundNanos;

    public HistoryGate(
            RaftCore core,
            GroupLog log,
            NodeParts parts,
            SupportedLevels supported,
            BootstrapGuard.Setup setup,
            Clock clock) {
        this.core = core;
        this.log = log;
        storeId = setup.firstEntries().self().storeId();
        this.clock = clock;
        nodeLog = parts.log();
        rules = new HistoryRules(core, log, storeId);
        seat = new SeatProbes(
                core, log, setup.evidence(), storeId, setup.firstEntries().voters());
        transport = parts.transport();
        this.supported = supported;
        timeoutNanos = parts.config().electionTimeout().toNanos();
        bootstrap = new BootstrapGuard(core, setup, rules, clock, timeoutNanos);
        bootstrapHealth = new BootstrapHealth(
                core, bootstrap, seat, log, setup.firstEntries().self(), timeoutNanos);
        nextRoundNanos = clock.nanoTime();
        bootstrapHealth.update(nextRoundNanos);
        view = currentView();
        historyId = view.historyId();
    }

    public BootstrapGuard bootstrap() {
        return bootstrap;
    }

    BootstrapWindow window() {
        return bootstrapHealth.window();
    }

    /**
     * Ends a full cycle. Gives the core the store ids that a new first entry names, saves and shares new evidence, and
     * updates the health. A node that has a leader saves its evidence too, because the leader may fail before it sends
     * any entry.
     */
    public void pollBootstrap(Cycle cycle) {
        if (core.membershipIndex() == 0 && !core.initialStores().equals(log.initialStores())) {
            cycle.step(new Input.InitialStores(log.initialStores()));
        }
        if (bootstrap.isActive()) {
            bootstrap.evidence().save();
        }
        if (bootstrap.isActive() && core.leader().isEmpty()) {
            for (NodeId member : bootstrap.takeUninformed()) {
                sendStamped(new LevelReply(core.self(), member, LevelProbe.NO_SURVEY));
            }
        }
        bootstrapHealth.update(cycle.nowNanos());
    }

    /** Sets the sources of the readiness and the load that stamps report. Each {@link #onReady} reads them. */
    public void announce(Supplier<Readiness> own, IntSupplier ownLoad) {
        readiness = own;
        load = ownLoad;
    }

    /** Must run before the Ready's messages are sent, unless the gate is steady and the Ready only replicates commands. */
    public void onReady(Ready ready) {
        log.onReady(ready, core);
        View next = currentView();
        if (!next.isSameAs(view)) {
            view = next;
            historyId = next.historyId();
        }
    }

    private View currentView() {
        GroupState binding = core.role() == RaftRole.LEADER ? log.latest() : log.committed();
        return new View(
                log.latest(),
                log.committed().levels(),
                log.isEstablished(),
                binding.requiresHistoryIds() && log.latest().history().exists(),
                readiness.get(),
                core.role() == RaftRole.FOLLOWER ? load.getAsInt() : 0);
    }

    /**
     * The stamp to put ahead of a message; empty if the peer may be unable to decode a stamp. The caller must not
     * modify the array.
     */
    public byte[] stampFor(Message message) {
        View now = view;
        if (BootstrapGuard.isRequestedElection(message) && bootstrap.lostHistory() != 0) {
            return stamp(now, message.to())
                    .with(new Report.GivenUp(bootstrap.lostHistory()))
                    .encode()
                    .array();
        }
        byte[] stamp = sharedStamp(now, message.to());
        return isVote(message) && stamp.length > 0
                ? stamp(now, message.to())
                        .with(new Report.Vote(lastWhenAsked))
                        .encode()
                        .array()
                : stamp;
    }

    private static boolean isVote(Message message) {
        return message instanceof RequestVoteReply reply && reply.granted();
    }

    private byte[] sharedStamp(View now, NodeId peer) {
        if (now.alwaysStamp) {
            return encodedStamp(now, peer);
        }
        Link link = links.get(peer);
        boolean stamps = now.latest.history().exists()
                ? link == null || link.release != Release.BASELINE
                : link != null && link.hasHistory;
        return stamps ? encodedStamp(now, peer) : NO_STAMP;
    }

    /**
     * Returns the cached stamp for the peer, or encodes and caches one. Two senders may race to extend the cache. The
     * loser then encodes its stamp again next time.
     */
    @SuppressWarnings("ReferenceEquality") // a view is replaced only when it changes
    private byte[] encodedStamp(View now, NodeId peer) {
        Encoded latest = encoded;
        Encoded first = latest != null && latest.view == now ? latest : null;
        int count = 0;
        for (Encoded each = first; each != null; each = each.next, count++) {
            if (each.peer == peer.value()) {
                return each.stamp;
            }
        }
        byte[] stamp = stamp(now, peer).withLoad(now.load).encode().array();
        encoded = new Encoded(now, peer.value(), stamp, count < MAX_ENCODED ? first : null);
        return stamp;
    }

    /**
     * The stamp for a greeting or for the reply to a probe. This stamp also carries this node's evidence of an existing
     * cluster.
     */
    public Stamp stamp(NodeId peer) {
        return stamp(view, peer).withHeardOf(evidenceToShare());
    }

    /**
     * The id of the history that this node heard of while it was empty, until its own log names a committed history; otherwise 0. In an
     * upgraded cluster the first entries have no history id, so a node can hold entries and still have only this evidence.
     */
    public long evidenceToShare() {
        // Where a joining store keeps its evidence, a host of an earlier release may have stored a contact's store id.
        // The log of such a host names a history in its first entry.
        boolean isDoubtful = (core.lastIndex() == 0 || log.isBootstrapping())
                && !core.membership().contains(core.self());
        return isDoubtful || log.committed().history().exists()
                ? 0
                : bootstrap.evidence().historyId();
    }

    private Stamp stamp(View now, NodeId peer) {
        long enrolled = now.latest.enrolledStores().getOrDefault(peer, 0L);
        return new Stamp(
                now.latest.history(), now.established, now.committed, supported, storeId, enrolled, now.readiness);
    }

    /** Whether {@link #admits} would admit entries and acknowledgements of this history, with no other effect. */
    public boolean isSteady() {
        GroupState committed = log.committed();
        steadyHistory = committed.history().id();
        steadyLevels = StampCodec.packed(committed.levels());
        boolean steady = !log.hasPending()
                && log.isEstablished()
                && committed.requiresHistoryIds()
                && !rules.isCopying()
                && supported.highest().isAtLeast(committed.levels());
        for (Link link : links.values()) {
            steady &= link.finding == null || recent(link).isEmpty();
        }
        return steady;
    }

    /** Whether the frame's stamp has the history and levels at which this gate was steady. Allocates nothing. */
    public boolean sharesHistory(ByteBuffer frame) {
        return StampCodec.matches(frame, steadyHistory, steadyLevels);
    }

    /**
     * Judges a message by its stamp. Also answers probes. No {@link HistoryMessage} reaches the later filters or the
     * core.
     *
     * @throws IllegalStateException if the leader has committed levels above those this node supports
     */
    @Override
    public boolean admits(Message message, Stamp peer, Cycle cycle) {
        if (mayConflict(peer)) {
            cycle.dispatch(); // the verdict needs the entries that earlier messages of this cycle have appended
        }
        if (message instanceof LevelReply reply && core.seats().isUnconfirmed()) {
            seat.confirmationIn(reply, peer).ifPresent(cycle::step);
        }
        return judge(peer, message) && !(message instanceof HistoryMessage);
    }

    private boolean mayConflict(Stamp peer) {
        return peer.history().exists()
                && !(view.established
                        && peer.history().id() == view.latest.history().id());
    }

    private boolean judge(Stamp peer, Message message) {
        if (message instanceof LevelProbe probe) {
            answer(probe);
            return false;
        }
        if (message instanceof LeaderProbe) {
            sendStamped(new LeaderReply(core.self(), message.from(), hasLiveLeader()));
            return false;
        }
        Link link = link(message.from());
        learn(link, peer, message);
        bootstrap.observe(peer, message);
        if (bootstrap.heardOf() != 0 && !bootstrap.evidence().permits(peer.history())) {
            return refuseOtherHistory(link, peer, message);
        }
        boolean lacksLeader = BootstrapGuard.supportsEmptyLog(message) || message instanceof RemovalInquiry;
        if (lacksLeader && evidenceToShare() != 0) {
            sendNotice(link, new LevelReply(core.self(), message.from(), LevelProbe.NO_SURVEY));
        }
        HistoryRules.Verdict verdict = rules.judge(peer, message);
        boolean refusedByPeer = message instanceof HistoryRefusal;
        if (verdict == HistoryRules.Verdict.FOREIGN || refusedByPeer) {
            reportForeign(link, message.from(), peer);
            if (!refusedByPeer) {
                sendNotice(link, new HistoryRefusal(core.self(), message.from()));
            }
            return false;
        }
        if (verdict == HistoryRules.Verdict.BEHIND && HistoryRules.claimsAuthority(message)) {
            sendNotice(link, new LevelReply(core.self(), message.from(), LevelProbe.NO_SURVEY));
            return false;
        }
        if (peer.isAbsent() && log.committed().requiresHistoryIds()) {
            return message instanceof PreVote || message instanceof RemovalInquiry; // neither message changes any state
        }
        if (message instanceof AppendEntriesAccepted) {
            if (rules.hasRivalFirstEntry(peer)) {
                return false;
            }
            link.finding = null;
        }
        if (message instanceof AppendEntries && core.lastIndex() == 0) {
            bootstrap.beforeFirstEntries(peer);
        }
        return HistoryRules.isFromLeader(message)
                ? follows(link, peer, message.from())
                : admitsToElection(peer, message);
    }

    /**
     * Replies to a probe. If the probe belongs to a survey, an empty initial member adds the hash of its member list,
     * because the survey may be that of an operator's bootstrap. A node with entries adds the end of its log if it can
     * confirm the sender's seat. A node under repair adds neither, because it has forgotten entries.
     */
    private void answer(LevelProbe probe) {
        Message reply = new LevelReply(core.self(), probe.from(), probe.nonce());
        Stamp stamp = stamp(probe.from());
        if (probe.nonce() != LevelProbe.NO_SURVEY && !core.isUnderRepair()) {
            if (core.lastIndex() == 0 && core.membership().contains(core.self())) {
                stamp = stamp.with(Report.EmptyMember.of(core.membership()));
            } else if (seat.confirms(probe)) {
                stamp = seat.confirmation(stamp, lastPosition());
            }
        }
        send(probe.from(), MessageCodec.encode(stamp.encode().array(), reply));
    }

    /** Without {@code checkQuorum}, a leader keeps its role after it has lost its majority. */
    private boolean hasLiveLeader() {
        long silent = core.followers().stream()
                .filter(peer -> core.membership().voters().contains(peer.id()) && peer.silentNanos() >= timeoutNanos)
                .count();
        return core.leader().isPresent()
                && 2 * silent < core.membership().voters().size();
    }

    /**
     * Refuses a message from a history other than the one that this empty node has heard of. A problem is reported only
     * if the peer's history id is committed: an uncommitted id may just have lost to the known history.
     */
    private boolean refuseOtherHistory(Link link, Stamp peer, Message message) {
        if (peer.established()) {
            report(
                    link,
                    RaftHealth.Kind.FOREIGN_HISTORY,
                    "node " + message.from().value() + " has history " + peer.history()
                            + ", but this server is empty and "
                            + bootstrap.evidence().describe() + ": there are two clusters of this name. Stop the one"
                            + " that does not belong. If that is the latter, empty this server's directory again");
        }
        return false;
    }

    /**
     * Drops a vote from a voter whose log is ahead of this node's log. No voter grants a vote to a candidate that is
     * behind it, so the vote was meant for a store that this node has lost (ADR 25).
     */
    private boolean admitsToElection(Stamp peer, Message message) {
        if (message instanceof RequestVote) {
            lastWhenAsked = lastPosition();
        }
        return !(peer.report() instanceof Report.Vote vote) || lastPosition().isAtLeastAsUpToDateAs(vote.last());
    }

    private LogPosition lastPosition() {
        return new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
    }

    private void learn(Link link, Stamp peer, Message message) {
        link.hasHistory = peer.history().exists();
        link.maxLibrary = peer.supported().maxLibrary();
        if (!peer.isAbsent()) {
            link.release = Release.STAMPING;
        } else if (message instanceof LevelReply) {
            link.release = Release.BASELINE;
        } else if (log.latest().history().exists()) {
            probeIfDue(link, message.from(), LevelProbe.NO_SURVEY);
        }
        Levels active = log.committed().levels();
        if (message instanceof HistoryMessage && !peer.supported().highest().isAtLeast(active)) {
            report(
                    link,
                    RaftHealth.Kind.LEVEL_NOT_SUPPORTED,
                    "node " + message.from().value() + " supports " + peer.supported() + ", but this node runs at "
                            + active + "; upgrade node " + message.from().value());
        }
    }

    /**
     * Whether this node may follow the leader. A node acknowledges nothing at levels that it does not support.
     * Otherwise the node could be promoted to a voter, and then stop.
     */
    private boolean follows(Link link, Stamp leader, NodeId id) {
        if (!supported.highest().isAtLeast(leader.levels())) {
            sendStamped(new LevelReply(core.self(), id, LevelProbe.NO_SURVEY));
            throw new IllegalStateException(ReplicatedState.unsupported(leader.levels(), supported));
        }
        boolean joining = core.lastIndex() == 0 && !core.membership().contains(core.self());
        if (joining && !supported.includes(leader.levels())) {
            report(link, RaftHealth.Kind.LEVEL_NOT_SUPPORTED, ReplicatedState.unsupported(leader.levels(), supported));
            return false;
        }
        rules.onLeaderMessage(leader);
        return true;
    }

    /** An unreachable peer may come back running another release. */
    @Override
    public void beforeStep(Input input) {
        if (input instanceof Input.Unreachable unreachable) {
            link(unreachable.peer()).release = Release.UNKNOWN;
            bootstrap.onUnreachable(unreachable.peer());
        }
    }

    /**
     * Probes the members that a bootstrap or an empty seat waits for. Also probes members of an unknown or older
     * release, which may be silent because they cannot decode stamps.
     */
    public void probeUnknownMembers(long nowNanos) {
        for (NodeId voter : bootstrap.awaited()) {
            probeIfDue(link(voter), voter, LevelProbe.NO_SURVEY);
        }
        for (NodeId voter : seat.recipients()) {
            probeIfDue(link(voter), voter, seat.nonce());
        }
        boolean passive = core.role() == RaftRole.FOLLOWER || core.role() == RaftRole.LEARNER;
        if (nowNanos - nextRoundNanos < 0 || passive || !log.latest().history().exists()) {
            return;
        }
        nextRoundNanos = nowNanos + timeoutNanos / 4;
        for (NodeId member : core.membership().members().keySet()) {
            if (!member.equals(core.self()) && link(member).release != Release.STAMPING) {
                probeIfDue(link(member), member, LevelProbe.NO_SURVEY);
            }
        }
    }

    private void probeIfDue(Link link, NodeId peer, long nonce) {
        long nowNanos = clock.nanoTime();
        if (nowNanos - link.nextProbeNanos >= 0) {
            link.nextProbeNanos = nowNanos + timeoutNanos / 4;
            probe(peer, nonce);
        }
    }

    void probe(NodeId peer, long nonce) {
        send(peer, MessageCodec.encode(new LevelProbe(core.self(), peer, nonce)));
    }

    void askForLeader(NodeId peer) {
        send(peer, MessageCodec.encode(new LeaderProbe(core.self(), peer)));
    }

    private void sendNotice(Link link, Message notice) {
        long nowNanos = clock.nanoTime();
        if (nowNanos - link.nextNoticeNanos >= 0) {
            link.nextNoticeNanos = nowNanos + timeoutNanos;
            sendStamped(notice);
        }
    }

    private void sendStamped(Message message) {
        byte[] stamp = evidenceToShare() == 0
                ? encodedStamp(view, message.to())
                : stamp(message.to()).encode().array();
        send(message.to(), MessageCodec.encode(stamp, message));
    }

    private void send(NodeId peer, List<ByteBuffer> parts) {
        transport.send(peer, new Frame(Sender.GROUP, Lane.URGENT, parts));
        transport.flush();
    }

    private Link link(NodeId peer) {
        Link link = links.get(peer);
        if (link == null) {
            if (links.size() >= 2 * Membership.MAX_MEMBERS) {
                links.keySet().retainAll(core.membership().members().keySet());
            }
            link = new Link(clock.nanoTime());
            links.put(peer, link);
        }
        return link;
    }

    private void reportForeign(Link link, NodeId id, Stamp peer) {
        report(
                link,
                RaftHealth.Kind.FOREIGN_HISTORY,
                "node " + id.value() + " has history " + peer.history() + " but node "
                        + core.self().value() + " has history " + log.latest().history()
                        + ": their data comes from different bootstraps or restores, so they do not replicate."
                        + " Stop the node that does not belong, move its data away and let it join empty");
    }

    private void report(Link link, RaftHealth.Kind kind, String sentence) {
        if (recent(link).isEmpty()) {
            nodeLog.warn("term={} {}", core.currentTerm(), sentence);
        }
        link.finding = new Finding(new RaftHealth.Problem(kind, sentence), clock.nanoTime());
    }

    private Optional<RaftHealth.Problem> recent(Link link) {
        return Optional.ofNullable(link.finding)
                .filter(finding -> clock.nanoTime() - finding.nanos < PROBLEM_TIMEOUTS * timeoutNanos)
                .map(Finding::problem);
    }

    /** The committed levels; empty while the first entry, which sets them, is not committed. Called by any thread. */
    public Optional<Levels> levels() {
        View now = view;
        return now.established || !now.latest.history().exists() ? Optional.of(now.committed) : Optional.empty();
    }

    /** Whether the peer's release is known to have this feature, even if the group has not activated it. Called by any thread. */
    public boolean supports(NodeId peer, LibraryFeature feature) {
        Link link = links.get(peer);
        return feature.isActiveAt(Math.max(view.committed.library(), link == null ? 0 : link.maxLibrary));
    }

    /** The history id; empty until the id is committed. Called by any thread. */
    public Optional<String> historyId() {
        return historyId;
    }

    /** Why this node does not campaign at the start of its log, or that the log has empty seats. Called by any thread. */
    public Optional<RaftHealth.Problem> bootstrapProblem() {
        return bootstrapHealth.problem();
    }

    public List<RaftHealth.Problem> problems() {
        return links.values().stream().flatMap(link -> recent(link).stream()).toList();
    }
}
