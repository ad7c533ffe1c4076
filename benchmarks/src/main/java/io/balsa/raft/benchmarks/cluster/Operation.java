package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.support.Labels;

/** The kind of request measured. */
enum Operation {
    COMMIT,
    READ,
    REQUEST;

    String label() {
        return Labels.of(this);
    }

    String plural() {
        return label() + "s";
    }
}
