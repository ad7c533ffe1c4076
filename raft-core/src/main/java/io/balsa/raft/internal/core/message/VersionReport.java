package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Reports to the leader which build a member runs, and whether its results can be compared.
 *
 * @param incarnation see {@link HashReport}
 * @param unknownInEpoch -1 if the sender knows its hash or computes none. Otherwise the index of the last restart of the hashes that it
 *     has applied, or 0 if there was none
 * @param engineVersion is cut to {@value #MAX_ENGINE_LENGTH} characters
 */
public record VersionReport(
        long term,
        NodeId from,
        NodeId to,
        long incarnation,
        long unknownInEpoch,
        int resultsVersion,
        String engineVersion)
        implements NodeMessage {

    private static final int MAX_ENGINE_LENGTH = 128;

    public VersionReport {
        if (resultsVersion < 0) {
            throw new IllegalArgumentException("invalid results version " + resultsVersion);
        }
        if (engineVersion.codePointCount(0, engineVersion.length()) > MAX_ENGINE_LENGTH) {
            engineVersion = engineVersion.substring(0, engineVersion.offsetByCodePoints(0, MAX_ENGINE_LENGTH));
        }
    }
}
