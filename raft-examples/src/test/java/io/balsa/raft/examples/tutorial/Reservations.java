package io.balsa.raft.examples.tutorial;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.Map;

/** A command reserves a seat for some time, and a query returns whether a seat is reserved. */
final class Reservations extends TimedTypedStateMachine<Reservations.Reserve, Boolean, Integer, Boolean> {

    record Reserve(int seat, int millis) {}

    static final Protocol<Reserve, Boolean, Integer, Boolean> PROTOCOL =
            JacksonCodec.protocol(Reserve.class, Boolean.class, Integer.class, Boolean.class);

    private final StateTable<Integer, Long> deadlines =
            declareTable("deadlines", JacksonCodec.canonical(Integer.class), Codec.int64());
    private final TableIndex<Integer, Long> byDeadline =
            deadlines.index("by-deadline", (seat, deadline) -> Key.of(deadline));

    Reservations() {
        super(PROTOCOL);
    }

    @Override
    protected Boolean execute(Reserve reserve) {
        if (deadlines.contains(reserve.seat())) {
            return false;
        }
        deadlines.put(reserve.seat(), now() + reserve.millis());
        return true;
    }

    @Override
    public long nextDeadline() {
        return byDeadline.first().map(Map.Entry::getValue).orElse(NO_DEADLINE);
    }

    @Override
    protected void expire() {
        byDeadline.atMost(now()).keys().limit(500).forEach(deadlines::remove);
    }

    @Override
    protected Boolean read(Integer seat) {
        return deadlines.contains(seat);
    }
}
