package io.balsa.raft.internal.core.message;

/**
 * A message that compares the feature levels and history ids of two servers. Its content is the frame's header (see
 * {@link MessageCodec#WITH_HEADER}). The consensus core never sees it.
 */
public sealed interface HistoryMessage extends Message
        permits LevelProbe, LevelReply, LeaderProbe, LeaderReply, HistoryRefusal {

    /** These messages belong to no term. */
    @Override
    default long term() {
        return 0;
    }
}
