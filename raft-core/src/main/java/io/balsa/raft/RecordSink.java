package io.balsa.raft;

/** Receives the records that a {@link DurableStateMachine} has stored. Valid during {@link DurableStateMachine#open}. */
@FunctionalInterface
public interface RecordSink {

    /** Reports one record. The sink keeps the array, so the caller must not reuse it. */
    void accept(long key, byte[] value);
}
