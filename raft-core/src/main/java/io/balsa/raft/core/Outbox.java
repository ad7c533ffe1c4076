package io.balsa.raft.core;

import io.balsa.raft.message.AfterSync;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.List;

/** Collects the output for the next {@link Ready}. {@link AfterSync} messages are kept apart, to wait for the disk. */
final class Outbox {

    private final List<Message> messages = new ArrayList<>();
    private final List<AfterSync> messagesAfterSync = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();

    boolean isEmpty() {
        return messages.isEmpty() && messagesAfterSync.isEmpty() && loads.isEmpty() && notices.isEmpty();
    }

    void send(Message message) {
        if (message instanceof AfterSync afterSync) {
            messagesAfterSync.add(afterSync);
        } else {
            messages.add(message);
        }
    }

    void load(Load load) {
        loads.add(load);
    }

    void emit(Notice notice) {
        notices.add(notice);
    }

    /** Drops unsent acknowledgements of entries from {@code index} on, which were truncated. */
    void dropAcknowledgementsFrom(long index) {
        messagesAfterSync.removeIf(
                message -> message instanceof AppendEntriesAccepted accepted && accepted.matchIndex() >= index);
    }

    List<Message> takeMessages() {
        return Lists.drain(messages);
    }

    /** Takes the messages that wait for the disk, except obsolete ones from earlier terms. */
    List<AfterSync> takeMessagesAfterSync(long currentTerm) {
        messagesAfterSync.removeIf(message -> message.term() < currentTerm);
        return Lists.drain(messagesAfterSync);
    }

    List<Load> takeLoads() {
        return Lists.drain(loads);
    }

    List<Notice> takeNotices() {
        return Lists.drain(notices);
    }
}
