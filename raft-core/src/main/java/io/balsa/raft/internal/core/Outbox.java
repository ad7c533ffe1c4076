package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import java.util.List;

/** Collects the output for the next {@link Ready}. {@link AfterSync} messages are kept apart, to wait for the disk. */
final class Outbox {

    private List<Message> messages = List.of();
    private List<AfterSync> messagesAfterSync = List.of();
    private List<Load> loads = List.of();
    private List<CoreEvent> coreEvents = List.of();

    boolean isEmpty() {
        return messages.isEmpty() && messagesAfterSync.isEmpty() && loads.isEmpty() && coreEvents.isEmpty();
    }

    void send(Message message) {
        if (message instanceof AfterSync afterSync) {
            messagesAfterSync = Lists.with(messagesAfterSync, afterSync);
        } else {
            messages = Lists.with(messages, message);
        }
    }

    void load(Load load) {
        loads = Lists.with(loads, load);
    }

    void emit(CoreEvent coreEvent) {
        coreEvents = Lists.with(coreEvents, coreEvent);
    }

    /** Drops unsent acknowledgements of entries from {@code index} on, which were truncated. */
    void dropAcknowledgementsFrom(long index) {
        messagesAfterSync = Lists.without(
                messagesAfterSync,
                message -> message instanceof AppendEntriesAccepted accepted && accepted.matchIndex() >= index);
    }

    List<Message> takeMessages() {
        List<Message> taken = messages;
        messages = List.of();
        return taken;
    }

    /** Takes the messages that wait for the disk, except obsolete ones from earlier terms. */
    List<AfterSync> takeMessagesAfterSync(long currentTerm) {
        messagesAfterSync = Lists.without(messagesAfterSync, message -> message.term() < currentTerm);
        List<AfterSync> taken = messagesAfterSync;
        messagesAfterSync = List.of();
        return taken;
    }

    List<Load> takeLoads() {
        List<Load> taken = loads;
        loads = List.of();
        return taken;
    }

    List<CoreEvent> takeCoreEvents() {
        List<CoreEvent> taken = coreEvents;
        coreEvents = List.of();
        return taken;
    }
}
