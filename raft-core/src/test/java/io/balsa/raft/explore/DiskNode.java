package io.balsa.raft.explore;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.explore.DiskScope.Option;
import io.balsa.raft.internal.core.Bootstrapping;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.core.identity.BootstrapSurvey;
import io.balsa.raft.internal.core.identity.Evidence;
import io.balsa.raft.internal.core.identity.FirstElection;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.identity.OperatorBootstrap;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.HistoryRefusal;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.feature.history.FirstEntries;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.feature.history.SteppedGate;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One process of a voter: the real core and identity rules, assembled as in {@code StateAssembly}. Each event runs to its end, including
 * its syncs. Messages and headers pass through the real codecs.
 */
final class DiskNode {

    static final List<NodeId> IDS = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private static final Membership INITIAL =
            Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c")));
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final long SURVEY_NONCE = LevelProbe.nonceOf(1);

    /** One entry is in flight per follower, so a copy can end at any index. A leader's heartbeats and retries are always due. */
    private static final CoreSettings SETTINGS = new CoreSettings(
            TIMEOUT_NANOS,
            /* heartbeatIntervalNanos= */ 0,
            /* preVote= */ false,
            /* checkQuorum= */ false,
            1,
            new SendWindow(1, 1, 1 << 20),
            1 << 20,
            1 << 20);

    /** Something that happens to a node. */
    sealed interface Stimulus {}

    enum Action implements Stimulus {
        TIME_OUT,
        BOOTSTRAP,
        GREET,
        PROBE,
        STOP_WAITING,
        HEARTBEAT,
        PROPOSE,
        RESTART,
        WIPE
    }

    /** A {@link Message}, {@link Hello} or {@link JoinProbeReply} in flight. */
    record Packet(NodeId from, NodeId to, Object body, MessageHeader header, long hash) implements Stimulus {

        boolean isVote() {
            return body instanceof RequestVoteReply vote && vote.granted();
        }

        boolean answersSeatProbe() {
            return body instanceof LevelReply reply && reply.nonce() != SURVEY_NONCE && !isNotice();
        }

        boolean isNotice() {
            return body instanceof HistoryRefusal
                    || (body instanceof LevelReply reply && reply.nonce() == LevelProbe.NO_SURVEY);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Packet packet && hash == packet.hash;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash);
        }

        @Override
        public String toString() {
            return body.toString();
        }
    }

    /** What the rules read of a greeting, beside its header. */
    private record Hello(long commitIndex) {}

    /** @param prefix a hash of the log up to and including this entry */
    record Held(int index, long term, EntryKind kind, long prefix) {

        @Override
        public String toString() {
            return kind + "@" + term;
        }
    }

    /**
     * What the checks read of a node.
     *
     * @param absent the voters for which the first entry names no store
     * @param named the voters for which the log names a store
     */
    record View(
            long store,
            StoreOrigin origin,
            RaftRole role,
            long term,
            long history,
            boolean established,
            List<Held> log,
            long commit,
            List<NodeId> absent,
            List<NodeId> named) {

        boolean leads() {
            return role == RaftRole.LEADER;
        }

        boolean holds(Held entry) {
            return log.size() >= entry.index && log.get(entry.index - 1).prefix == entry.prefix;
        }

        boolean isReplacement() {
            return store % 1000 != 0;
        }

        @Override
        public String toString() {
            return "store " + store + ", " + role + " in term " + term + ", history " + history + " " + log
                    + ", commit " + commit;
        }
    }

    private final DiskScope scope;
    private final NodeId self;
    private final MemoryStorage storage;
    private final RaftCore core;
    private final GroupLog log;
    private final IdentityRules rules;
    private final FirstEntries firstEntries;
    private final SteppedGate gate;
    private final BootstrapSurvey survey;
    private final Wire wire = new Wire();
    private final SortedMap<NodeId, MessageHeader> surveyed = new TreeMap<>();
    private final List<Supplier<Packet>> sent = new ArrayList<>(); // lazy, because a replay discards them
    private final boolean startsByMajority;
    private StoreOrigin origin;
    private long nowNanos;
    private long arrivals;

    static DiskNode first(DiskScope scope, NodeId self) {
        return new DiskNode(scope, self, new MemoryStorage(), 1000 * self.value());
    }

    /** @param newStoreId the id for an unused storage; 0 for a restart */
    private DiskNode(DiskScope scope, NodeId self, MemoryStorage storage, long newStoreId) {
        this.scope = scope;
        this.self = self;
        this.storage = storage;
        boolean isFirst = newStoreId == 1000 * self.value();
        startsByMajority = isFirst && scope.startsByMajority();
        boolean explicit = scope.has(Option.EXPLICIT);
        StoredState disk = storage.open(new NodeIdentity("test", self, newStoreId), INITIAL);
        origin = StoreMark.read(disk).atStart(disk, !(isFirst && scope.startsUnmarked(self)));
        storage.replaceInitialMembership(StoreMark.write(INITIAL, disk.identity(), origin));
        StoredState stored = new StoredState(
                disk.identity(),
                INITIAL,
                disk.hardState(),
                disk.base(),
                disk.last(),
                disk.termStarts(),
                disk.memberships(),
                disk.snapshot(),
                disk.promised());
        firstEntries = new FirstEntries(
                GroupState.first(stored, SupportedLevels.DEFAULT, /* lowestApplication= */ 1)
                        .map(first -> scope.has(Option.LEVEL_ONE) || scope.has(Option.EARLIER_ENTRY)
                                ? new GroupState(Levels.BASELINE, first.history(), true, first.initialStores())
                                : first),
                stored.identity(),
                isFirst && scope.has(Option.EARLIER_ENTRY) ? Set.of() : INITIAL.voters());
        log = new GroupLog(storage, stored, Optional.empty(), _ -> {});
        log.recallCommitted(origin.heardOf());
        Bootstrapping bootstrapping = new Bootstrapping(
                origin.marked(),
                FirstElection.isAutomatic(explicit, origin, INITIAL),
                firstEntries.naming(Map.of(), Levels.LATEST_LIBRARY));
        core = new RaftCore(self, SETTINGS, stored, () -> Long.MAX_VALUE / 2, 0, bootstrapping);
        core.recall(CommitRecord.NONE, newStoreId != 0);
        core.step(new Input.InitialStores(log.initialStores()));
        rules = new IdentityRules(
                core, log, new Evidence(origin, this::save), INITIAL.voters(), explicit, TIMEOUT_NANOS);
        gate = new SteppedGate(core, log, rules, firstEntries, wire);
        survey = new BootstrapSurvey(core, log, INITIAL, TIMEOUT_NANOS);
    }

    private void save(StoreOrigin changed) {
        if (storage.replaceInitialMembership(StoreMark.write(INITIAL, firstEntries.self(), changed))) {
            origin = changed;
        }
    }

    // --- events ---

    boolean allows(Action action) {
        boolean leads = core.role() == RaftRole.LEADER;
        return switch (action) {
            case TIME_OUT -> !leads && !core.isUnderRepair() && core.seats().mayCampaign(!scope.has(Option.EXPLICIT));
            case BOOTSTRAP -> scope.has(Option.EXPLICIT) && core.lastIndex() == 0;
            case GREET -> scope.has(Option.SELF_MANAGED) && (survey.isActive() || survey.lacksStoreIds());
            case PROBE ->
                !leads
                        && (core.seats().isUnconfirmed()
                                || !rules.election().awaited().isEmpty());
            case STOP_WAITING -> startsByMajority && IDS.stream().anyMatch(rules.election()::holdsVoteOf);
            case HEARTBEAT -> leads;
            case PROPOSE -> leads && log.isEstablished();
            case RESTART, WIPE -> true;
        };
    }

    /** Returns the process that runs afterwards. */
    DiskNode handle(Stimulus stimulus) {
        sent.clear();
        switch (stimulus) {
            case Action.WIPE -> {
                return new DiskNode(scope, self, new MemoryStorage(), core.storeId() + 100);
            }
            case Action.RESTART -> {
                storage.close();
                return new DiskNode(scope, self, storage, 0);
            }
            case Packet packet -> {
                try {
                    receive(packet);
                } catch (SafetyViolation e) {
                    throw new Violation("H1: " + self + " stops at " + packet + ": " + e.getMessage(), e);
                }
            }
            default -> act((Action) stimulus);
        }
        gate.afterMessages(/* nowNanos= */ 0);
        while (core.hasReady()) {
            dispatch(core.takeReady());
        }
        gate.poll();
        return this;
    }

    private void act(Action action) {
        List<NodeId> peers = new ArrayList<>(IDS);
        peers.remove(self);
        switch (action) {
            case TIME_OUT, HEARTBEAT -> {
                nowNanos += action == Action.TIME_OUT ? 10 * TIMEOUT_NANOS : 0;
                core.step(new Input.TimePassed(nowNanos));
                peers.forEach(this::assumePreVoteOf);
            }
            case BOOTSTRAP -> peers.forEach(peer -> gate.probe(peer, SURVEY_NONCE));
            case GREET ->
                peers.forEach(peer -> post(
                        peer, new Hello(core.commitIndex()), gate.headerWriter().header(peer)));
            case PROBE -> {
                rules.election()
                        .awaited()
                        .forEach(peer -> gate.probe(peer, rules.election().nonce()));
                if (core.seats().isUnconfirmed()) {
                    peers.forEach(peer -> gate.probe(peer, rules.seatProbes().nonce()));
                }
            }
            case STOP_WAITING -> doWithout(peers);
            case PROPOSE -> core.step(new Input.Proposed(1, List.of(new byte[] {1})));
            case RESTART, WIPE -> throw new AssertionError(action + " ends the process");
        }
    }

    /** An empty candidate asks for pre-votes even if PreVote is off. They promise nothing, so every one may be granted. */
    private void assumePreVoteOf(NodeId peer) {
        if (core.role() == RaftRole.PRE_CANDIDATE) {
            long term = core.currentTerm();
            core.step(new Input.Received(new PreVoteReply(term, peer, self, term, /* granted= */ true)));
        }
    }

    /** Wins by a majority, as an earlier release did, by inventing what is missing. A voter of an unknown store gets an empty seat. */
    private void doWithout(List<NodeId> voters) {
        for (NodeId voter : voters) {
            MessageHeader empty = emptyStampOf(voter);
            gate.deliver(new RequestVoteReply(core.currentTerm(), voter, self, true, empty.storeId(), 0), empty);
        }
        for (NodeId voter : voters) {
            rules.judge(
                    emptyStampOf(voter),
                    new LevelReply(voter, self, rules.election().nonce()));
        }
    }

    private MessageHeader emptyStampOf(NodeId voter) {
        long store = rules.election().stores().getOrDefault(voter, 0L);
        return new MessageHeader(
                History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, store, 0, Readiness.READY);
    }

    private void receive(Packet packet) {
        arrivals++;
        MessageHeader peer = packet.header;
        if (packet.body instanceof Hello hello) {
            answer(packet.from, hello, peer);
        } else if (packet.body instanceof JoinProbeReply reply) {
            survey.onAnswer(
                    packet.from,
                    new JoinProbeReply(
                            0, arrivals, reply.hasData(), reply.historyId(), reply.refusal(), false, reply.last()));
            rules.election().onCommittedHistory(packet.from, reply.historyId());
        } else {
            Message message = withRound(
                    (Message) packet.body, packet.body instanceof Heartbeat ? arrivals : core.heartbeatRound() + 1);
            if (gate.admits(message, peer)
                    && (!scope.has(Option.SELF_MANAGED)
                            || survey.admits(peer, message, arrivals, /* listens= */ false))) {
                gate.deliver(message, peer);
            }
            if (message instanceof LevelReply reply && reply.nonce() == SURVEY_NONCE) {
                onSurveyed(packet.from, peer);
            }
        }
    }

    /** Heartbeats and their replies are never late, so they travel without a round, and get a new one on arrival. */
    private static Message withRound(Message message, long round) {
        if (message instanceof Heartbeat beat) {
            return new Heartbeat(beat.term(), beat.from(), beat.to(), beat.leaderCommit(), round);
        }
        return message instanceof HeartbeatReply reply
                ? new HeartbeatReply(reply.term(), reply.from(), reply.to(), round, reply.storeId(), 0)
                : message;
    }

    /** Follows {@code SelfManagement}. */
    private void answer(NodeId from, Hello hello, MessageHeader peer) {
        survey.observe(from, peer, hello.commitIndex);
        rules.election().observe(from, peer);
        long heardOf =
                survey.hasData() || rules.evidenceToShare() == peer.history().id() ? rules.evidenceToShare() : 0;
        long history = log.isEstablished() ? log.committedHistory().id() : heardOf;
        String refusal = rules.election().heardOf() == 0 ? "" : "evidence";
        LogPosition last = scope.has(Option.EARLIER_ENTRY) ? core.last() : LogPosition.ZERO; // no marked store reads it
        post(from, new JoinProbeReply(0, 0, survey.hasData(), history, refusal, false, last), MessageHeader.ABSENT);
    }

    /** Follows {@code GroupStateCoordinator}. */
    private void onSurveyed(NodeId from, MessageHeader peer) {
        surveyed.put(self, gate.headerWriter().header(self));
        surveyed.put(from, peer);
        OperatorBootstrap request = new OperatorBootstrap(core, log, rules.election(), 0);
        if (request.refusal().isEmpty() && request.start(surveyed)) {
            gate.chooseFirstEntry(/* campaign= */ true);
        }
        if (surveyed.size() == IDS.size()) {
            surveyed.clear();
        }
    }

    private void dispatch(Ready ready) {
        gate.headerWriter().onReady(ready);
        ready.hardState().ifPresent(storage::writeHardState);
        ready.repair().filter(target -> target.index() > 0).ifPresent(storage::beginRepair);
        ready.entries().forEach(storage::append);
        ready.repair().filter(target -> target.index() == 0).ifPresent(any -> storage.finishRepair());
        Stream.concat(ready.messages().stream(), ready.messagesAfterSync().stream())
                .filter(message -> !(message instanceof PreVote))
                .forEach(this::post);
        if (ready.mustSync()) {
            storage.sync();
            core.step(new Input.Persisted(ready.number()));
        }
        for (Load wanted : ready.loads()) {
            Load.Entries load = (Load.Entries) wanted;
            core.step(new Input.Loaded(load.follower(), storage.read(load.fromIndex(), load.toIndex(), 1)));
        }
    }

    private void post(Message message) {
        byte[] header = gate.headerWriter().headerFor(message);
        sent.add(() -> decode(new Frame(0, Lane.URGENT, MessageCodec.encode(header, message))));
    }

    private void post(NodeId to, Object body, MessageHeader header) {
        sent.add(() -> packet(to, body, header));
    }

    private Packet decode(Frame frame) {
        Message message = MessageCodec.decode(frame.joined());
        return packet(message.to(), withRound(message, 0), MessageHeader.of(frame.joined(), message));
    }

    private Packet packet(NodeId to, Object body, MessageHeader header) {
        return new Packet(self, to, body, header, Fingerprint.of(List.of(self, to, body, header)));
    }

    // --- state and outputs ---

    /** What the last event has sent. */
    List<Packet> sent() {
        return sent.stream().map(Supplier::get).toList();
    }

    private List<EntryRun> entries() {
        return core.lastIndex() == 0 ? List.of() : storage.read(1, core.lastIndex(), 1 << 20);
    }

    View view() {
        List<Held> held = new ArrayList<>();
        long prefix = 0;
        for (EntryRun run : entries()) {
            prefix = Fingerprint.of(List.of(prefix, run));
            held.add(new Held(held.size() + 1, run.term(), run.kind(), prefix));
        }
        return new View(
                core.storeId(),
                origin,
                core.role(),
                core.currentTerm(),
                log.latestHistory().id(),
                log.isEstablished(),
                held,
                core.commitIndex(),
                IDS.stream()
                        .filter(id -> !held.isEmpty() && log.initialStores().getOrDefault(id, 0L) == 0)
                        .toList(),
                IDS.stream().filter(id -> core.storeOf(id) != 0).toList());
    }

    /** Omits the parts that this process will never consult again. */
    long fingerprint() {
        List<Object> parts = new ArrayList<>(List.of(core, log, entries(), origin, rules.evidence(), surveyed));
        if (core.lastIndex() == 0) {
            parts.addAll(List.of(
                    rules.election(), IDS.stream().map(gate::stampsFramesTo).toList()));
        }
        if (rules.histories().isCopying()) {
            parts.add(rules.histories());
        }
        if (scope.has(Option.SELF_MANAGED) && (!log.isEstablished() || !origin.marked())) {
            parts.add(survey);
        }
        return Fingerprint.of(parts);
    }

    private final class Wire implements Transport {

        @Override
        public void send(NodeId to, Frame frame) {
            sent.add(() -> decode(frame));
        }

        @Override
        public void start(NodeIdentity identity, Receiver receiver) {}

        @Override
        public void members(Collection<Member> peers) {}

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
