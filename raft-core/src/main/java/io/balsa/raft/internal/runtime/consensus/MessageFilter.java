package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.core.message.Message;

/** Lets a feature take a peer's message, or keep the message from the core. {@link MessageGate} explains the order of the filters. */
@FunctionalInterface
public interface MessageFilter {

    /** Whether the message goes on to the next filter, and finally to the core. */
    boolean admits(Message message, MessageHeader header, FeatureContext context);

    /** Called after the last message of a full cycle. A filter that has held messages back can step them now. */
    default void afterMessages(FeatureContext context) {}
}
