package io.balsa.raft.testkit.plan;

/** Decides what the network does to each message. */
public interface Fates {

    /**
     * The fate of one message.
     *
     * @param link 256 times the sender's number plus the receiver's
     * @param kind the code of the message's type
     * @param number the message's sequence number among those of its type on this link, from 1
     */
    Fate fate(int link, int kind, long number);
}
