package io.balsa.raft.testkit.plan;

/**
 * What the network does to a message.
 *
 * @param lost whether it is dropped
 * @param delayNanos the delivery delay
 * @param duplicateDelayNanos the delay of a duplicate; negative for none
 */
public record Fate(boolean lost, long delayNanos, long duplicateDelayNanos) {

    /** Never arrives. */
    public static final Fate LOST = new Fate(/* lost= */ true, 0, -1);

    /** Arrives once. */
    public static Fate arrives(long delayNanos) {
        return new Fate(/* lost= */ false, delayNanos, -1);
    }

    /** Whether it arrives a second time. */
    public boolean isDuplicated() {
        return duplicateDelayNanos >= 0;
    }
}
