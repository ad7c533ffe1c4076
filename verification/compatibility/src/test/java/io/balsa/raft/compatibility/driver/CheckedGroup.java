package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.remote.RemoteGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One client's counters in one group, and the values that they must have. Not thread-safe. */
final class CheckedGroup {

    private static final int CONCURRENT_COMMANDS = 5;
    private static final long EXPIRY_ENTRIES = 1L << 24;

    /** A session whose only command was applied but never acknowledged, so that the group keeps its result. */
    private record KeptResult(long session, long sequence) {}

    private final RemoteGroup group;
    private final byte[] counter;
    private final byte[] sessionCounter;
    private final List<KeptResult> kept = new ArrayList<>();
    private long value;
    private long index;

    CheckedGroup(RemoteGroup group, String client) {
        this.group = group;
        counter = client.getBytes(UTF_8);
        sessionCounter = (client + "-sessions").getBytes(UTF_8);
    }

    /** Sends commands in the client's own session, and checks that each is applied once. */
    void write() {
        List<CompletableFuture<Applied>> sent = Stream.generate(() -> group.propose(counter))
                .limit(CONCURRENT_COMMANDS)
                .toList();
        List<Applied> results = sent.stream().map(CompletableFuture::join).toList();
        expect(
                "the results",
                LongStream.rangeClosed(value + 1, value + CONCURRENT_COMMANDS)
                        .boxed()
                        .toList(),
                results.stream()
                        .map(applied -> number(applied.result()))
                        .sorted()
                        .toList());
        value += CONCURRENT_COMMANDS;
        index = results.stream().mapToLong(Applied::index).max().orElseThrow();
    }

    /**
     * Repeats the unacknowledged commands of all earlier calls, which must not be applied again. Then leaves one more
     * unacknowledged command for the next call.
     */
    void checkSessions() {
        List<CompletableFuture<Applied>> repeated =
                kept.stream().map(this::repeat).toList();
        expect(
                "the results of repeated commands",
                LongStream.rangeClosed(1, kept.size()).boxed().toList(),
                repeated.stream().map(future -> number(future.join().result())).toList());

        RaftSession session = open();
        long sequence = session.nextSequence();
        Applied applied = session.propose(sessionCounter).join();
        kept.add(new KeptResult(session.id(), sequence));
        expect("the commands applied in single-use sessions", (long) kept.size(), number(applied.result()));

        RaftSession ending = open();
        ending.keepAlive().join();
        ending.end().join();
    }

    void checkReads() {
        for (ReadPolicy policy : List.of(ReadPolicy.LINEARIZABLE, ReadPolicy.LEASE, ReadPolicy.LOCAL)) {
            expect(
                    "a " + policy + " read",
                    value,
                    number(group.read(policy, index, counter).join()));
        }
    }

    private CompletableFuture<Applied> repeat(KeptResult result) {
        long sequence = result.sequence();
        TreeMap<Long, byte[]> unresolved = new TreeMap<>(Map.of(sequence, sessionCounter));
        return RaftSession.resume(group.sessions(), result.session(), sequence + 1, unresolved, SessionRetry.backoff())
                .resolve(sequence);
    }

    private RaftSession open() {
        return RaftSession.open(group.sessions(), EXPIRY_ENTRIES, SessionRetry.backoff())
                .join();
    }

    private void expect(String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(what + " in group " + group.id() + ": expected " + expected + ", not " + actual);
        }
    }

    private static long number(byte[] text) {
        return Long.parseLong(new String(text, UTF_8));
    }
}
