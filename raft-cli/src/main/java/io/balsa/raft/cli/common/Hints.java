package io.balsa.raft.cli.common;

/** Adds a remedy in this tool's terms to the errors of servers and of the JDK, which reach the tool only as text. */
public final class Hints {

    /** A cluster that has lost its quorum gives the same error as a new one, so the advice has a condition. */
    public static final String NO_LEADER = "if the cluster is new, run 'bootstrap'; otherwise 'doctor' names the cause";

    private static final String UNKNOWN_CA = "name the CA of the server's certificate with --tls-authorities";

    private Hints() {}

    /** The error, followed by its remedy if it has one that it does not name yet. */
    static String addedTo(String error) {
        if (error.contains("PKIX path building failed") || error.contains("with any of the trust anchors")) {
            return with(error, UNKNOWN_CA);
        }
        return error.contains("no leader is known at the moment") ? with(error, NO_LEADER) : error;
    }

    private static String with(String error, String remedy) {
        return error.contains(remedy) ? error : error + "; " + remedy;
    }
}
