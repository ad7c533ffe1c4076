package io.balsa.raft.testkit.plan;

/** Decides what the network does to each message. */
public interface Fates {

    /**
     * The fate of one message.
     *
     * @param link 256 times the sender's number plus the receiver's
     * @param kind the code of its kind of message
     * @param number counts the messages of this kind on this link, from 1
     */
    Fate fate(int link, int kind, long number);
}
