package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Builds test servers with a given log, term and settings. */
public final class Setup {

    /** The shortest election timeout of every server under test. */
    public static final long ELECTION_TIMEOUT = 100_000_000;

    /** The heartbeat interval of every server under test. */
    public static final long HEARTBEAT = 20_000_000;

    public static final NodeId ONE = NodeId.of(1);
    public static final NodeId TWO = NodeId.of(2);
    public static final NodeId THREE = NodeId.of(3);

    private final Membership membership;
    private LogPosition base = LogPosition.ZERO;
    private long[] terms = {};
    private long currentTerm = 1;
    private boolean preVote = true;
    private boolean checkQuorum = true;
    private SendWindow window =
            new SendWindow(/* maxMessages= */ 1_000, /* maxEntries= */ 1 << 20, /* maxBytes= */ 1 << 20);
    private long maxUncommittedBytes = 1 << 20;
    private long recentBytes = 1 << 20;
    private int maxBatchBytes = 1 << 10;
    private CoreOptions options = CoreOptions.DEFAULT;
    private boolean stores;

    private Setup(Membership membership) {
        this.membership = membership;
    }

    /** Servers 1 to {@code voters}, all voters. */
    public static Setup cluster(long voters) {
        return of(Membership.ofVoters(LongStream.rangeClosed(1, voters)
                .mapToObj(id -> Member.of(id, "n" + id))
                .toList()));
    }

    /** Servers of this membership. */
    public static Setup of(Membership membership) {
        return new Setup(membership);
    }

    /** A membership with the voters, outgoing voters and learners of these ids. */
    public static Membership membership(Set<Long> voters, Set<Long> outgoing, Set<Long> learners) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (Set<Long> ids : List.of(voters, outgoing, learners)) {
            ids.forEach(id -> members.put(NodeId.of(id), Member.of(id, "n" + id)));
        }
        return new Membership(members, ids(voters), ids(outgoing), ids(learners));
    }

    private static SortedSet<NodeId> ids(Set<Long> numbers) {
        SortedSet<NodeId> ids = new TreeSet<>();
        numbers.forEach(number -> ids.add(NodeId.of(number)));
        return ids;
    }

    /** Fills the log with entries of these terms, and raises the current term to the highest. */
    public Setup log(long... entryTerms) {
        terms = entryTerms.clone();
        currentTerm = Math.max(currentTerm, Arrays.stream(terms).max().orElse(1));
        return this;
    }

    /** Starts the log after this position, as if it had been compacted. */
    public Setup base(long index, long term) {
        base = new LogPosition(index, term);
        return this;
    }

    /** Sets the stored term, without a vote. */
    public Setup currentTerm(long term) {
        currentTerm = term;
        return this;
    }

    /** Disables PreVote. */
    public Setup withoutPreVote() {
        preVote = false;
        return this;
    }

    /** Disables CheckQuorum. */
    public Setup withoutCheckQuorum() {
        checkQuorum = false;
        return this;
    }

    /** Limits the messages and bytes in flight to one follower. */
    public Setup inflight(int messages, long bytes) {
        return inflight(new SendWindow(messages, 1 << 20, bytes));
    }

    /** Sets the send window. */
    public Setup inflight(SendWindow limits) {
        window = limits;
        return this;
    }

    /** Limits the bytes of entries in one message. */
    public Setup maxBatchBytes(int bytes) {
        maxBatchBytes = bytes;
        return this;
    }

    /** Limits a leader's uncommitted bytes. */
    public Setup uncommitted(long bytes) {
        maxUncommittedBytes = bytes;
        return this;
    }

    /** Sets the size of the entry cache. */
    public Setup cache(long bytes) {
        recentBytes = bytes;
        return this;
    }

    /** Enables leases of this length. */
    public Setup leases(long nanos) {
        return options(nanos, options.maxSyncNanos(), options.silenceNanos(), options.catchUpNanos());
    }

    /** Sets how long a write may wait for the disk. */
    public Setup maxSync(long nanos) {
        return options(options.leaseNanos(), nanos, options.silenceNanos(), options.catchUpNanos());
    }

    /** Sets how long a peer may be silent before it is reported. */
    public Setup silence(long nanos) {
        return options(options.leaseNanos(), options.maxSyncNanos(), nanos, options.catchUpNanos());
    }

    /** Sets how long a new voter may take to catch up. */
    public Setup catchUp(long nanos) {
        return options(options.leaseNanos(), options.maxSyncNanos(), options.silenceNanos(), nanos);
    }

    private Setup options(long lease, long maxSync, long silence, long catchUp) {
        options = new CoreOptions(
                lease,
                maxSync,
                silence,
                catchUp,
                options.trailingEntries(),
                options.chunkBytes(),
                options.snapshotBytesPerSecond());
        return this;
    }

    /** Sets the entries retained behind a snapshot. Snapshots are sent in chunks of 100 bytes, with no rate limit. */
    public Setup trailingEntries(long entries) {
        return snapshots(entries, 100, 0);
    }

    /** Sets the entries retained behind a snapshot, the chunk size and the transfer rate. */
    public Setup snapshots(long trailingEntries, int chunkBytes, long bytesPerSecond) {
        options = new CoreOptions(
                options.leaseNanos(),
                options.maxSyncNanos(),
                options.silenceNanos(),
                options.catchUpNanos(),
                trailingEntries,
                chunkBytes,
                bytesPerSecond);
        return this;
    }

    /** Gives each server the store id {@link #storeOf}, and records the voters' ids in the membership. */
    public Setup withStoreIds() {
        stores = true;
        return this;
    }

    /** The store id that {@link #withStoreIds} gives a server. */
    public static long storeOf(long id) {
        return 100 + id;
    }

    Membership initialMembership() {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        membership.members().forEach((id, member) -> {
            boolean known = stores && membership.isVoter(id);
            members.put(id, known ? member.withStore(storeOf(id.value())) : member);
        });
        return new Membership(members, membership.voters(), membership.outgoingVoters(), membership.learners());
    }

    public CoreSettings settings() {
        return new CoreSettings(
                ELECTION_TIMEOUT,
                HEARTBEAT,
                preVote,
                checkQuorum,
                maxBatchBytes,
                window,
                maxUncommittedBytes,
                recentBytes,
                options);
    }

    /** A server that has just started. */
    public TestServer server(long id) {
        TestDisk disk = new TestDisk(base);
        disk.write(new HardState(currentTerm, Optional.empty()));
        disk.storeId(stores ? storeOf(id) : 0);
        for (int i = 0; i < terms.length; i++) {
            disk.write(run(base.index() + 1 + i, terms[i], "e" + (base.index() + 1 + i)));
        }
        return new TestServer(NodeId.of(id), settings(), initialMembership(), disk, id);
    }

    /** A newly elected leader of the next term. Its no-op is durable, but not yet acknowledged. */
    public TestServer newlyElected(long id) {
        TestServer server = candidate(id);
        server.takeSent(RequestVote.class).forEach(request -> grant(server, request));
        if (server.core().role() != RaftRole.LEADER) {
            throw new AssertionError("not elected: " + server.core().role());
        }
        server.sync();
        return server;
    }

    /** A leader whose followers have acknowledged its whole log, with no pending output. */
    public TestServer leader(long id) {
        TestServer server = newlyElected(id);
        acknowledgeAll(server);
        server.takeSent();
        server.takeCoreEvents();
        return server;
    }

    /** A candidate in the next term, whose own vote is durable. */
    public TestServer candidate(long id) {
        TestServer server = server(id);
        server.advanceToDeadline();
        for (PreVote request : server.takeSent(PreVote.class)) {
            server.receive(
                    new PreVoteReply(request.term(), request.to(), server.self(), request.term(), /* granted= */ true));
        }
        server.sync();
        return server;
    }

    /** Grants a vote. */
    public static void grant(TestServer server, RequestVote request) {
        server.receive(new RequestVoteReply(request.term(), request.to(), server.self(), /* granted= */ true));
    }

    /** Acknowledges the whole log from every follower. */
    public static void acknowledgeAll(TestServer leader) {
        leader.core().membership().members().keySet().stream()
                .filter(id -> !id.equals(leader.self()))
                .forEach(id -> acknowledge(leader, id.value(), leader.core().lastIndex()));
    }

    /** Acknowledges the log up to {@code index} from one follower. */
    public static void acknowledge(TestServer leader, long follower, long index) {
        leader.receive(
                new AppendEntriesAccepted(leader.core().currentTerm(), NodeId.of(follower), leader.self(), index));
    }

    /** Proposes the commands in one batch. */
    public static void propose(TestServer leader, String... commands) {
        leader.handle(new Input.Proposed(7, utf8(commands)));
    }

    /** Commands as a run of entries. */
    public static EntryRun run(long firstIndex, long term, String... commands) {
        return EntryRun.of(firstIndex, term, EntryKind.COMMAND, utf8(commands));
    }

    static List<byte[]> utf8(String... texts) {
        return Arrays.stream(texts)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /** AppendEntries from server 1 to server 2. */
    public static AppendEntries append(long term, LogPosition previous, long leaderCommit, EntryRun... runs) {
        return new AppendEntries(term, NodeId.of(1), NodeId.of(2), previous, List.of(runs), leaderCommit);
    }

    public static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }
}
