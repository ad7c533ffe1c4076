package io.balsa.raft.cli.verify;

import java.util.Comparator;
import java.util.stream.Stream;

/** The result of a comparison, from best to worst. The exit codes are those of the doctor's closest findings. */
enum Verdict {
    EQUAL(0, "every replica has the same contents"),
    INCOMPLETE(21, "not every replica was compared"),
    DIFFERENT(17, "the replicas' contents differ");

    private final int exitCode;
    private final String sentence;

    Verdict(int exitCode, String sentence) {
        this.exitCode = exitCode;
        this.sentence = sentence;
    }

    static Verdict worst(Stream<Verdict> verdicts) {
        return verdicts.max(Comparator.naturalOrder()).orElse(INCOMPLETE);
    }

    int exitCode() {
        return exitCode;
    }

    String sentence() {
        return sentence;
    }
}
