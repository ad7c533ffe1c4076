package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.report.Report;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The peers that have failed, so that a run can finish without them. Not thread-safe. */
final class PeerFailures {

    private final Map<String, String> reasons = new LinkedHashMap<>();

    /** Work on one subject's processes. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Does the work, unless this peer has failed before. Returns whether it succeeded. */
    boolean attempt(String peer, Work work) throws InterruptedException {
        if (reasons.containsKey(peer)) {
            return false;
        }
        try {
            work.run();
            return true;
        } catch (IOException | IllegalStateException e) {
            reasons.put(peer, String.valueOf(e.getMessage()));
            System.err.println(peer + " failed, and the run continues without it: " + e.getMessage());
            return false;
        }
    }

    /** Adds the failures to the facts of a report. */
    Map<String, Object> addedTo(Map<String, Object> facts) {
        Map<String, Object> all = new LinkedHashMap<>(facts);
        if (!reasons.isEmpty()) {
            all.put(Report.FAILED_SUBJECTS, reasons);
        }
        return all;
    }

    int exitCode() {
        return reasons.isEmpty() ? 0 : 1;
    }
}
