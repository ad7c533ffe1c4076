package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;

/**
 * Asks whether the receiver has data, and may ask to join its cluster. A follower relays a request to join to its leader.
 *
 * @param incarnation random for each start of the sender
 * @param sentNanos the time by the sender's clock
 * @param joins whether the sender asks to become a member, in case it is not one yet
 * @param initialHash a hash of the ids and roles of the sender's initial members
 * @param commitIndex the sender's commit index
 * @param header the sender's encoded header; its position must not be moved
 * @param heard the end of the receiver's log, by its latest reply to the sender
 */
public record JoinProbe(
        Member sender,
        long incarnation,
        long sentNanos,
        boolean joins,
        long initialHash,
        long commitIndex,
        ByteBuffer header,
        LogPosition heard)
        implements JoinMessage {}
