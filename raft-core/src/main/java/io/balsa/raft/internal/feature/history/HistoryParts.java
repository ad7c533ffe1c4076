package io.balsa.raft.internal.feature.history;

import io.balsa.raft.internal.core.identity.IdentityRules;

/** The parts of this feature that the replica's other parts use. */
public record HistoryParts(
        IdentityRules rules,
        PeerLinks links,
        HeaderWriter headerWriter,
        HistoryProbes probes,
        HistoryGate gate,
        BootstrapGuard guard,
        BootstrapHealth bootstrapHealth) {}
