package io.balsa.raft.examples.tutorial;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TimedTypedStateMachine;

/** A command reserves a seat for some time, and a query returns whether a seat is reserved. */
final class Reservations extends TimedTypedStateMachine<Reservations.Reserve, Boolean, Integer, Boolean> {

    record Reserve(int seat, int millis) {}

    record Due(long time, int seat) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return time != other.time ? Long.compare(time, other.time) : Integer.compare(seat, other.seat);
        }
    }

    static final Protocol<Reserve, Boolean, Integer, Boolean> PROTOCOL =
            JacksonCodec.protocol(Reserve.class, Boolean.class, Integer.class, Boolean.class);

    private final StateTable<Integer, Long> deadlines =
            declareTable("deadlines", JacksonCodec.canonical(Integer.class), Codec.int64());
    private final StateTable<Due, String> byTime =
            declareTable("by-time", JacksonCodec.canonical(Due.class), Codec.utf8());

    Reservations() {
        super(PROTOCOL);
    }

    @Override
    protected Boolean execute(Reserve reserve) {
        if (deadlines.contains(reserve.seat())) {
            return false;
        }
        long deadline = now() + reserve.millis();
        deadlines.put(reserve.seat(), deadline);
        byTime.put(new Due(deadline, reserve.seat()), "");
        return true;
    }

    @Override
    public long nextDeadline() {
        return byTime.range().first().map(row -> row.getKey().time()).orElse(NO_DEADLINE);
    }

    @Override
    protected void expire() {
        byTime.range().keys().takeWhile(due -> due.time() <= now()).forEach(due -> {
            byTime.remove(due);
            deadlines.remove(due.seat());
        });
    }

    @Override
    protected Boolean read(Integer seat) {
        return deadlines.contains(seat);
    }
}
