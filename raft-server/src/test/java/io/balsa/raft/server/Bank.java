package io.balsa.raft.server;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.Returns;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;

/** Keeps a balance for each tenant. It also counts the ticks of a leader's job that come after those of a later term. */
final class Bank extends TypedStateMachine<Bank.Change, Long, Bank.Balance, Long> {

    static final int OVERDRAWN = 7;
    static final String TERM = "highest term";
    static final String STALE_TICKS = "stale ticks";

    sealed interface Change {}

    record Add(String tenant, long amount) implements Change, Returns<Long> {}

    record Tick(long term) implements Change, Returns<Long> {}

    record Balance(String tenant) implements Returns<Long> {}

    static final Protocol<Change, Long, Balance, Long> PROTOCOL =
            JacksonCodec.protocol(Change.class, Long.class, Balance.class, Long.class);

    private final StateTable<String, Long> balances = declareTable("balances", Codec.utf8(), Codec.int64());

    Bank() {
        super(PROTOCOL);
    }

    /** Keeps each tenant to its own balance. The auditor reads all. */
    static void permit(RaftServer server) {
        server.access()
                .permit(
                        PROTOCOL,
                        (caller, change) ->
                                change instanceof Add add && add.tenant().equals(caller),
                        (caller, query) -> query.tenant().equals(caller) || caller.equals("auditor"));
    }

    @Override
    protected Long execute(Change change) {
        return switch (change) {
            case Add(String tenant, long amount) -> add(tenant, amount);
            case Tick(long term) -> term < of(TERM) ? add(STALE_TICKS, 1) : add(TERM, term - of(TERM));
        };
    }

    private long add(String tenant, long amount) {
        if (of(tenant) + amount < 0) {
            throw new CommandFailedException(OVERDRAWN, "overdrawn", null);
        }
        balances.put(tenant, of(tenant) + amount);
        return of(tenant);
    }

    private long of(String tenant) {
        return balances.get(tenant).orElse(0L);
    }

    @Override
    protected Long read(Balance query) {
        if (query.tenant().isEmpty()) {
            throw new IllegalArgumentException("no tenant");
        }
        return of(query.tenant());
    }
}
