package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.Subject;
import java.util.List;
import java.util.Optional;

/**
 * A subject under the label that the report gives it.
 *
 * @param build the class path of another build of the library
 */
record Contender(String label, Subject subject, Optional<String> build) {

    static Contender of(Subject subject) {
        return new Contender(subject.label(), subject, Optional.empty());
    }

    /** This contender under another name, keeping the build's suffix. */
    Contender named(String name) {
        return new Contender(name + label.substring(subject.label().length()), subject, build);
    }

    static List<Contender> of(List<Subject> subjects) {
        return subjects.stream().distinct().map(Contender::of).toList();
    }
}
