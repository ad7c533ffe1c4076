package io.balsa.raft.testkit.oracle;

/** Thrown when an invariant is violated. */
public class Violation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String invariant;

    /** Creates a violation of the named invariant. */
    public Violation(String invariant, String detail) {
        super(invariant + ": " + detail);
        this.invariant = invariant;
    }

    /** Creates a violation of the named invariant, revealed by an exception. */
    public Violation(String invariant, String detail, Throwable cause) {
        super(invariant + ": " + detail, cause);
        this.invariant = invariant;
    }

    /** The invariant's name, such as S1; see {@code docs/internals/invariants.md}. */
    public String invariant() {
        return invariant;
    }

    /** The message without the invariant's name. */
    public String detail() {
        return String.valueOf(getMessage()).substring(invariant.length() + 2);
    }
}
