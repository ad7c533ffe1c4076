package io.balsa.raft.internal.core.message;

/** A message between self-managed nodes (ADR 112). It travels in {@link ReleasedEncodings#JOIN_GROUP}, which other nodes ignore. */
public sealed interface JoinMessage permits JoinProbe, JoinProbeReply {}
