package io.balsa.raft.testkit.coverage;

/** Whether the simulation can reach a {@link Mark}. */
public enum Reachability {
    /** The mark is reachable. */
    REACHABLE(""),
    /** Only a sweep with a witness reaches the mark. */
    WITH_WITNESS("only with a witness: see sweep --witness"),
    /** Only scripted tests reach the mark. */
    OUT_OF_REACH("not simulated: covered by scripted tests");

    private final String reason;

    Reachability(String reason) {
        this.reason = reason;
    }

    /** Why the mark is unreachable. */
    public String reason() {
        return reason;
    }
}
