package io.balsa.raft.examples.tutorial;

import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;
import java.util.Map;

/** A command opens the missing accounts, and then pays interest on all of them for a number of days. */
final class Savings extends TypedStateMachine<Long, Long, String, Long> {

    private final StateTable<String, Long> balances = declareTable("balances", Codec.utf8(), Codec.int64());
    private final int accounts;

    Savings(int accounts) {
        super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64()));
        this.accounts = accounts;
    }

    @Override
    protected Long execute(Long days) {
        while (balances.size() < accounts) {
            balances.put(Long.toString(balances.size()), 1_000_000L);
        }
        List<Map.Entry<String, Long>> raised = balances.range().stream()
                .parallel()
                .map(row -> Map.entry(row.getKey(), withInterest(row.getValue(), days)))
                .toList();
        raised.forEach(row -> balances.put(row.getKey(), row.getValue()));
        return balances.size();
    }

    private static long withInterest(long cents, long days) {
        long total = cents;
        for (long day = 0; day < days; day++) {
            total += total / 1_000;
        }
        return total;
    }

    @Override
    protected Long read(String account) {
        return balances.get(account).orElse(0L);
    }
}
