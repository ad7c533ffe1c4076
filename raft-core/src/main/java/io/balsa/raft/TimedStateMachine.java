package io.balsa.raft;

import java.nio.ByteBuffer;

/**
 * A state machine with deadlines, such as leases or scheduled work. It needs no thread, and the servers' clocks need not agree.
 *
 * <p><b>Log time</b> counts the milliseconds during which the group had a leader. The leader records it in the log, so every server
 * sees the same value at the same entry, in {@link Command#time} and {@link #advance}. It is not a date: it stands still during an
 * outage, and never decreases. It is 0 in an old cluster below library level 3, and at least 1 otherwise.
 *
 * <p><b>Guarantee.</b> The deadline {@code command.time() + d} passes no sooner than {@code d * (1 - maxClockDrift) - 10} ms after
 * the command was sent; see {@link RaftConfig#maxClockDrift}. It can pass late.
 *
 * <p>Deadlines are part of the state, so snapshots must contain them. The library saves the time itself. Let only {@link #advance}
 * expire things, and consult no clock in a query. The rules of {@link StateMachine#apply} hold for both methods: they run on the
 * apply thread, and must be deterministic. If {@code advance} throws, the node undoes it by a restore, and
 * {@linkplain RaftHealth.Kind#TIMERS_STOPPED timers stop} while commands go on. An exception from {@link #nextDeadline} can stop the node.
 */
public interface TimedStateMachine extends StateMachine {

    /** The result of {@link #nextDeadline} if nothing is scheduled. */
    long NO_DEADLINE = Long.MAX_VALUE;

    /**
     * The earliest log time at which {@link #advance} has work to do, or {@link #NO_DEADLINE}. It is called after every batch of
     * entries, so keep it cheap, and it must not change the state. In a {@link DurableStateMachine} it is called both inside and
     * between transactions, and must see the writes of the open one.
     */
    long nextDeadline();

    /**
     * Handles the deadlines up to and including {@code now}. It is called between two commands whenever the log records the time,
     * so often with nothing due. To avoid delaying commands, it may handle a fixed number and leave the rest due: another call then
     * follows. In a {@link DurableStateMachine}, its writes belong to the open transaction.
     *
     * @param now the log time, which is also that of the commands up to the next call
     */
    void advance(long now);

    /**
     * Whether this command postpones a deadline, as the renewal of a lease does; false by default. On an overloaded leader a renewal
     * overtakes the commands that wait to be appended, so that the wait expires no lease. Renewals should be small and quick to apply.
     * Once several thousand have overtaken others and are not applied yet, more are refused as overloaded. A follower completes a
     * forwarded renewal as soon as the leader has applied it, so a local read may not see the renewal yet.
     *
     * <p>Unlike the other methods, this one is called on any thread, like a {@link CommandValidator}, and must not use the state. An
     * exception counts as false.
     *
     * @param command read-only, and valid during the call
     */
    default boolean isRenewal(ByteBuffer command) {
        return false;
    }

    /**
     * Whether this instance uses time; true by default. A wrapper returns false if what it wraps is not timed, and is then treated as
     * an ordinary state machine. Called once, at startup.
     */
    default boolean usesTime() {
        return true;
    }
}
