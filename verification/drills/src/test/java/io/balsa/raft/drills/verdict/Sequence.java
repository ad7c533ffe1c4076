package io.balsa.raft.drills.verdict;

import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.stream.Collectors;

/**
 * A command appends its number to a sequence, and returns its position, from 1 on. It throws only after its writes. The query 0 returns the
 * sequence's length and hash, and any other query a page of the numbers from that position on.
 */
final class Sequence extends TypedStateMachine<Long, Long, Long, String> {
    static final Protocol<Long, Long, Long, String> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.utf8());

    private static final int PAGE_ROWS = 10_000;

    enum Build {
        /** Throws at every negative number. */
        ORIGINAL,
        CORRECTED,
        /** Throws at every tenth positive number. */
        BAD
    }

    private final StateTable<Long, Long> numbers = declareTable("numbers", Codec.int64(), Codec.int64());
    private final State<Long> hash = state(0L, Codec.int64());
    private final Build build;

    Sequence(Build build) {
        super(PROTOCOL);
        this.build = build;
    }

    static long hashAfter(long hash, long number) {
        return hash * 1_000_003 + number;
    }

    @Override
    protected Long execute(Long number) {
        long position = numbers.size() + 1L;
        numbers.put(position, number);
        hash.set(hashAfter(hash.get(), number));
        if (number < 0 ? build == Build.ORIGINAL : (build == Build.BAD && number % 10 == 0)) {
            throw new ArithmeticException("an odd request");
        }
        return position;
    }

    @Override
    protected String read(Long from) {
        return from == 0
                ? numbers.size() + " " + hash.get()
                : numbers.range().atLeast(from).stream()
                        .limit(PAGE_ROWS)
                        .map(row -> row.getValue().toString())
                        .collect(Collectors.joining(" "));
    }
}
