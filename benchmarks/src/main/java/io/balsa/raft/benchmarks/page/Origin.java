package io.balsa.raft.benchmarks.page;

import tools.jackson.databind.JsonNode;

/**
 * What a result was measured on.
 *
 * @param commit empty unless {@code scripts/benchmark} recorded it
 * @param built when that script built the jar, which distinguishes two of its runs on machines with one description
 */
record Origin(String machine, String commit, String built) {

    static Origin of(JsonNode facts) {
        return new Origin(
                facts.required("machine").asString(),
                facts.path("commit").asString(""),
                facts.path("built").asString(""));
    }

    boolean hasCommit() {
        return !commit.isEmpty();
    }

    boolean sharesCodeAndMachineWith(Run run) {
        return machine.equals(run.origin().machine) && commit.equals(run.origin().commit);
    }

    /** The machine's description begins with its cores. */
    String processor() {
        int end = machine.indexOf(',');
        return end < 0 ? machine : machine.substring(0, end);
    }

    String inWords() {
        return commitInWords() + (hasCommit() ? " (built " + built + ")" : "") + ", on " + machine;
    }

    /** The line below a table. */
    String caption() {
        return (hasCommit() ? "*Commit `" + commit + "`, " : "*Unrecorded commits, ") + processor() + ".*\n\n";
    }

    private String commitInWords() {
        return hasCommit() ? "commit `" + commit + "`" : "unrecorded commits";
    }
}
