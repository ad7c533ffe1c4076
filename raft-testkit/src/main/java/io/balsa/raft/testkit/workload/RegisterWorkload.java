package io.balsa.raft.testkit.workload;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.Outcome;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.linearizability.RegisterModel;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.OutcomeCounts.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Clients that put, delete, compare-and-set and read a few registers. No value is ever written twice. */
public final class RegisterWorkload implements Workload {

    /** A register for commands that do not come from these clients. Its commands are not recorded in the history. */
    public static final String UNUSED_KEY = "unused";

    /** An encoded query for this key throws an {@link IllegalArgumentException}. */
    public static final String THROWING_KEY = "throws";

    private static final int KEYS = 4;
    private static final double THROWING_QUERY_SHARE = 0.25;
    private static final int LARGE_VALUE_BYTES = 900;

    private static final int SEARCH_ONE_IN = 8; // one history in this many is searched without a hint

    private record Written(long index, String value) {}

    private record FailedRead(String key, long term) {}

    private record Seen(String value, long index) {}

    /**
     * Thrown by a query. The exception carries the value that the query saw, and that value is checked like a result.
     */
    private static final class QueryException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient Seen seen;

        QueryException(Seen seen) {
            super("thrown by a query", null, false, false);
            this.seen = seen;
        }
    }

    private final Ledger ledger = new Ledger(ByteFormat::of);
    private final Map<String, List<Written>> written = new TreeMap<>();
    private RegisterHistory history = new RegisterHistory();
    private final boolean searchesWithoutHint;
    private final double largeValueShare;
    private final boolean leases;
    private final boolean views;
    private Optional<SafetyOracle> oracle = Optional.empty();
    private final int paddingBytes;
    private final CommandSizes sizes;
    private Consumer<Throwable> failureCheck = _ -> {};
    private LongSupplier clock = () -> 0; // the same for all calls
    private IntConsumer beforeQuery = _ -> {};
    private long watchedIndex; // the highest that a watcher must have seen
    private final int sessionPercent;
    private boolean forked;
    private SessionWatch sessions = new SessionWatch();
    private final Map<Integer, SessionClient> sessionClients = new TreeMap<>(); // by client
    private final Map<Integer, FailedRead> failedReads = new TreeMap<>(); // by client: the read to retry
    private final Map<String, String> lastSeen =
            new TreeMap<>(); // by client and key: the value that a compare-and-set expects
    private final Map<Integer, Long> lastWritten = new TreeMap<>(); // by client: the index of its last command

    /** Creates the workload for this plan, with all registers empty. */
    public RegisterWorkload(Plan plan) {
        searchesWithoutHint = Draws.stream(plan.seed(), "history").nextInt(SEARCH_ONE_IN) == 0;
        leases = plan.config().leaseReads();
        views = plan.has(Trait.VIEWS);
        paddingBytes = plan.sizes().paddingBytes();
        sizes = new CommandSizes(plan);
        sessionPercent = plan.timing().sessionPercent();
        largeValueShare = plan.config().maxBatchBytes() < 4 * LARGE_VALUE_BYTES ? 0.5 : 0.05;
    }

    @Override
    public StateMachine machine(int server) {
        return new WatchedMachine<>(server, new Registers(paddingBytes), ledger, this::onFirstApplied, this::onRestored)
                .exposeViews(views)
                .beforeEachQuery(() -> beforeQuery.accept(server));
    }

    /** Checks that the restored state equals a replay of the commands up to this index. */
    private void onRestored(int server, Registers registers, long index) {
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            String expected = valueAt(key, index);
            if (!registers.get(key).equals(expected)) {
                throw new Violation(
                        "S5",
                        "server " + server + " was restored to " + index + ", where " + key + " is "
                                + registers.get(key) + " and not " + expected);
            }
        }
    }

    private void onFirstApplied(Registers registers, Command command) {
        oracle.ifPresent(
                own -> ledger.runRecordingViolation(() -> own.freshness().onCommand(command.index(), command.index())));
        String key = ByteFormat.wordOf(command.data(), 1);
        if (key.equals(UNUSED_KEY)) {
            return;
        }
        sessions.onApplied(command);
        history.onApplied(command, outputOf(registers, command), clock.getAsLong());
        written.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Written(command.index(), registers.get(key)));
    }

    /**
     * The output of a command that was just applied. No value is written twice, so a compare-and-set succeeded exactly
     * if its value is there now.
     */
    private static RegisterModel.Output outputOf(Registers registers, Command command) {
        boolean cas = command.data()[0] == 'c';
        return cas
                ? new RegisterModel.Swapped(registers
                        .get(ByteFormat.wordOf(command.data(), 1))
                        .equals(ByteFormat.wordOf(command.data(), 3)))
                : new RegisterModel.Done();
    }

    @Override
    public Object stateOf(StateMachine machine) {
        return registersOf(machine).machine().state();
    }

    @SuppressWarnings("unchecked") // machine(int) created it
    private static WatchedMachine<Registers> registersOf(StateMachine machine) {
        return (WatchedMachine<Registers>) machine;
    }

    @Override
    public Ledger ledger() {
        return ledger;
    }

    @Override
    public void operate(ClientOperation call) {
        clock = call.clock();
        Draws draws = call.draws();
        if (sessionPercent > 0 && sessionOf(call).maintain(call)) {
            return;
        }
        FailedRead failed = failedReads.get(call.client());
        if (failed != null && draws.chance(0.7)) {
            read(call, failed.key);
            return;
        }
        String key = "k" + draws.nextInt(KEYS);
        String value = "c" + call.client() + "." + call.number() + padding(draws);
        if (draws.chance(0.02)) {
            burst(call, draws);
        }
        switch (draws.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5 -> put(call, key, value);
            case 6 -> delete(call, key);
            case 7, 8, 9, 10 -> {
                String expected = lastSeen.getOrDefault(call.client() + key, Registers.ABSENT);
                cas(call, key, expected, value);
            }
            case 11 -> readLocally(call, key, 0);
            case 12 -> readLocally(call, key, lastWritten.getOrDefault(call.client(), 0L));
            case 13 -> awaitApplied(call, draws);
            default -> read(call, key);
        }
    }

    @Override
    public void abandonPending() {
        sessionClients.values().forEach(SessionClient::abandonPending);
    }

    private SessionClient sessionOf(ClientOperation call) {
        return sessionClients.computeIfAbsent(
                call.client(), _ -> new SessionClient(ledger, sessions, listener(call.clock())));
    }

    /** Returns padding for a value. It is usually empty, but sometimes long enough to fill a small AppendEntries. */
    private String padding(Draws draws) {
        return draws.chance(largeValueShare)
                ? "-".repeat(LARGE_VALUE_BYTES / 2 + draws.nextInt(LARGE_VALUE_BYTES / 2))
                : "";
    }

    /** Sends many writes at once without waiting for their results. */
    private void burst(ClientOperation call, Draws draws) {
        // The larger bursts can exceed the snapshot interval.
        putMany(call, draws, (5 + draws.nextInt(20)) * (draws.chance(0.2) ? 4 : 1));
    }

    @Override
    public void flood(ClientOperation call) {
        clock = call.clock(); // a flood can precede every other operation
        putMany(call, call.draws(), 40 + call.draws().nextInt(120));
    }

    private void putMany(ClientOperation call, Draws draws, int size) {
        for (int i = 0; i < size; i++) {
            String key = "k" + draws.nextInt(KEYS);
            String value = "c" + call.client() + "." + call.number() + "." + i + padding(draws);
            put(call.withoutCompletion(), key, value);
        }
    }

    private void put(ClientOperation call, String key, String value) {
        long id = history.beginPut(call.client(), key, value, call.nowNanos());
        propose(call, key, value, Registers.put(key, value), id);
    }

    private void delete(ClientOperation call, String key) {
        long id = history.beginDelete(call.client(), key, call.nowNanos());
        boolean unique = sessionPercent > 0; // a duplicate application is only detectable if the command is unique
        String operand = unique ? key + " c" + call.client() + "." + call.number() : key;
        propose(call, key, Registers.ABSENT, Registers.delete(operand), id);
    }

    private void cas(ClientOperation call, String key, String expected, String value) {
        long id = history.beginCas(call, key, expected, value);
        propose(call, key, value, Registers.cas(key, expected, value), id);
    }

    private void propose(ClientOperation call, String key, String value, byte[] text, long id) {
        byte[] command = sizes.sometimesPadded(text);
        history.setCommand(id, command);
        PendingCommand pending = new PendingCommand(call.client(), key, value, command, ledger.propose(command), id);
        if (sessionPercent > 0
                && call.draws().nextInt(100) < sessionPercent
                && sessionOf(call).isOpen()) {
            sessionOf(call).propose(pending, call);
            return;
        }
        SessionClient.Listener listener = listener(call.clock());
        var _ = call.node()
                .propose(command.clone())
                .handle(ledger.checking((Applied applied, @Nullable Throwable failure) -> {
                    if (failure != null) {
                        listener.onFailed(pending, failure);
                    } else {
                        listener.onAcknowledged(pending, applied);
                    }
                    call.done().run();
                }));
    }

    private SessionClient.Listener listener(LongSupplier clock) {
        return new SessionClient.Listener() {
            @Override
            public void onAcknowledged(PendingCommand pending, Applied applied) {
                RegisterWorkload.this.onAcknowledged(pending, applied, clock.getAsLong());
            }

            @Override
            public void onFailed(PendingCommand pending, Throwable failure) {
                failureCheck.accept(failure);
                ledger.onFailed(pending.command(), failure);
                history.fail(pending.operationId(), Ledger.outcomeOf(failure), clock.getAsLong());
            }

            @Override
            public void onUnresolved(PendingCommand pending, Throwable failure) {
                onFailed(pending, failure); // recorded as unknown; a retry may still resolve it
            }
        };
    }

    private void onAcknowledged(PendingCommand pending, Applied applied, long nowNanos) {
        ledger.onAcknowledged(pending.minIndex(), pending.command(), applied);
        boolean cas = pending.isCas();
        boolean swapped = Registers.isSwapped(applied.result());
        history.completeWrite(
                pending.operationId(), applied.index(), cas ? Optional.of(swapped) : Optional.empty(), nowNanos);
        if (cas) {
            ledger.outcomes().count(swapped ? Kind.SWAPPED : Kind.NOT_SWAPPED);
        }
        lastWritten.merge(pending.client(), applied.index(), Math::max);
        if (!cas || swapped) {
            lastSeen.put(pending.client() + pending.key(), pending.value());
        }
    }

    private void read(ClientOperation call, String key) {
        long minIndex = ledger.minVisibleIndex();
        long committed = oracle.map(SafetyOracle::committed).orElse(0L);
        boolean isLeader = call.node().status().isLeader();
        long term = call.node().status().term();
        long id = history.beginGet(call.client(), key, call.nowNanos());
        // Without leases, a lease read is served like any linearizable read.
        ReadPolicy policy = call.draws().chance(leases ? 0.5 : 0.1) ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
        var _ = query(call, policy, 0, key).handle(ledger.checking((Seen seen, @Nullable Throwable failure) -> {
            if (failure != null) {
                Ledger.requireRaftException(failure);
                ledger.outcomes().count(Kind.READ_REFUSED);
                failedReads.put(call.client(), new FailedRead(key, term));
                history.fail(id, Outcome.NOT_APPLIED, call.nowNanos());
            } else {
                history.completeRead(id, seen.value, seen.index, call.nowNanos());
                FailedRead failed = failedReads.remove(call.client());
                if (failed != null && failed.term < term) {
                    ledger.outcomes().count(Kind.READ_RETRIED);
                }
                if (!isLeader) {
                    ledger.outcomes().count(Kind.READ_BY_FOLLOWER);
                }
                ledger.onRead(minIndex, seen.index);
                oracle.ifPresent(own -> own.freshness().onRead(policy, seen.index, committed));
                requireReplayedValue(key, seen);
                lastSeen.put(call.client() + key, seen.value);
            }
            call.done().run();
        }));
    }

    /** Reads a register. Some queries throw the value in an exception instead of returning it. */
    private CompletableFuture<Seen> query(ClientOperation call, ReadPolicy policy, long minIndex, String key) {
        WatchedMachine<Registers> machine = registersOf(call.machine());
        Supplier<Seen> observe = () -> new Seen(machine.machine().get(key), machine.lastIndex());
        if (!call.draws().chance(THROWING_QUERY_SHARE)) {
            return call.node().read(policy, minIndex, observe);
        }
        Supplier<Seen> throwing = () -> {
            throw new QueryException(observe.get());
        };
        return call.node().read(policy, minIndex, throwing).exceptionallyCompose(failure -> {
            if (failure instanceof QueryException thrown) {
                ledger.outcomes().count(Kind.QUERY_THREW);
                return CompletableFuture.completedFuture(thrown.seen);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** A local read may be stale, but must see a state that existed, at {@code minIndex} or later. */
    private void readLocally(ClientOperation call, String key, long minIndex) {
        var _ = query(call, ReadPolicy.LOCAL, minIndex, key)
                .handle(ledger.checking((Seen seen, @Nullable Throwable failure) -> {
                    if (failure == null) {
                        ledger.outcomes().count(Kind.READ_LOCALLY);
                        if (seen.index < minIndex) {
                            throw new Violation(
                                    "R1", "a read saw the state at " + seen.index + " and not at least " + minIndex);
                        }
                        requireReplayedValue(key, seen);
                    } else {
                        Ledger.requireRaftException(failure);
                    }
                    call.done().run();
                }));
    }

    /** Waits until a server has applied the client's own writes, or everything that any client has seen. */
    private void awaitApplied(ClientOperation call, Draws draws) {
        WatchedMachine<Registers> machine = registersOf(call.machine());
        boolean own = draws.nextBoolean();
        long minIndex = own ? lastWritten.getOrDefault(call.client(), 0L) : ledger.minVisibleIndex();
        CompletableFuture<?> waiting =
                own ? call.node().awaitApplied(minIndex) : call.node().barrier();
        var _ = waiting.handle(ledger.checking((Object _, @Nullable Throwable failure) -> {
            if (failure != null) {
                Ledger.requireRaftException(failure);
                ledger.outcomes().count(Kind.READ_REFUSED);
            } else if (machine.lastIndex() < minIndex) {
                throw new Violation("R2", "a server has applied " + machine.lastIndex() + " but reports " + minIndex);
            } else {
                ledger.outcomes().count(Kind.READ_LOCALLY);
            }
            call.done().run();
        }));
    }

    /** Checks a read against a replay of the commands up to its index. */
    private void requireReplayedValue(String key, Seen seen) {
        String expected = valueAt(key, seen.index);
        if (!seen.value.equals(expected)) {
            throw new Violation(
                    "R5",
                    "a read of " + key + " at " + seen.index + " returned " + seen.value + " and not " + expected);
        }
    }

    private String valueAt(String key, long index) {
        List<Written> all = written.getOrDefault(key, List.of());
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).index <= index) {
                return all.get(i).value;
            }
        }
        return Registers.ABSENT;
    }

    /** Sets a further check of the failures of the clients' commands. */
    public void onEachFailure(Consumer<Throwable> check) {
        failureCheck = check;
    }

    // --- scans ---

    /** Makes this oracle check that reads see all committed commands. Call it before the first command. */
    public void checkReadsWith(SafetyOracle committed) {
        oracle = Optional.of(committed);
    }

    /** The answer to a scan. Its version is the index of the last command, and the hash of each register follows. */
    static byte[] scan(QueryHandler registers, long index) {
        ByteBuffer answer =
                ByteBuffer.allocate(Long.BYTES + KEYS * Integer.BYTES).putLong(index);
        for (int i = 0; i < KEYS; i++) {
            answer.putInt(Arrays.hashCode(registers.query(("k" + i).getBytes(StandardCharsets.UTF_8))));
        }
        return answer.array();
    }

    /** Checks that the answer to a scan shows all registers at its version (R5). */
    public void checkScan(byte[] answer) {
        long index = ByteBuffer.wrap(answer).getLong();
        QueryHandler replay =
                key -> valueAt(new String(key, StandardCharsets.UTF_8), index).getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(answer, scan(replay, index))) {
            throw new Violation("R5", "a scan mixes the state at " + index + " with another");
        }
    }

    // --- watches ---

    /** Sets the action that receives a server's number before it evaluates an encoded query. */
    public void beforeEachQuery(IntConsumer action) {
        beforeQuery = action;
    }

    /** A register's value after all commands that any server has applied. */
    public String latestValue(String key) {
        return valueAt(key, Long.MAX_VALUE);
    }

    /** The lowest index that a watch may observe if it starts now. */
    public long minWatchedIndex() {
        return Math.max(watchedIndex, ledger.minVisibleIndex());
    }

    /** Checks a watch's answer against a replay, at {@code minIndex} or later (W1). It names no index, so the lowest that fits counts. */
    public void onWatched(String key, String value, long minIndex) {
        long index = valueAt(key, minIndex).equals(value)
                ? minIndex
                : written.getOrDefault(key, List.of()).stream()
                        .filter(write -> write.index > minIndex && write.value.equals(value))
                        .findFirst()
                        .orElseThrow(() -> new Violation(
                                "W1",
                                "a watch returned " + value + ", which " + key + " never held from " + minIndex
                                        + " on"))
                        .index;
        watchedIndex = Math.max(watchedIndex, index);
    }

    @Override
    public void finish() {
        ledger.finish();
        if (!forked) { // the checker's model begins with empty registers; the ledger still checks the order of a fork's
            // operations
            history.check(searchesWithoutHint);
        }
    }

    @Override
    public void forkAt(long index) {
        forked = true;
        oracle = Optional.empty();
        ledger.forgetAfter(index);
        written.values().forEach(writes -> writes.removeIf(write -> write.index > index));
        watchedIndex = 0;
        lastWritten.clear();
        sessionClients.clear();
        sessions = new SessionWatch();
        history = new RegisterHistory();
    }
}
