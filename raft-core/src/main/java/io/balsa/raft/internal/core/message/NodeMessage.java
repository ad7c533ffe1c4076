package io.balsa.raft.internal.core.message;

/**
 * A message outside the Raft protocol. The consensus core never sees it, and it promises nothing about logs, terms or
 * votes. Like any message, it may be lost, delayed or duplicated, or come from an earlier incarnation of its sender.
 */
public sealed interface NodeMessage extends Message
        permits ForwardedProposal,
                ForwardedResult,
                ForwardedFailure,
                HashReport,
                HashRequest,
                HashReply,
                StateDiverged,
                VersionReport,
                ReplacementRequest,
                ChunkRequest,
                SnapshotChunk,
                WitnessFloor,
                ApplyReport {}
