package io.balsa.raft.testkit.world;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.util.BitSet;

/**
 * The HTTP transport's frame limits, scaled down for a run with oversized commands. The usual limit is twice the largest ordinary
 * command, and only {@link Lane#ENTRIES} may exceed it. A node asks for that only above 4 MiB, so the simulator grants what it would ask.
 */
public final class FrameLimits {

    /** What a node adds to {@code maxCommandBytes} when it raises the limit. */
    private static final int HEADER_BYTES = 1 << 10;

    /** The frame size that a node requires for its replies with hashes, which do not scale. */
    private static final int HASH_REPLY_BYTES = 17 << 10;

    private final Coverage coverage;
    private final int threshold;
    private final int usualBytes;
    private final int raisedBytes;
    private final BitSet small = new BitSet(); // by server
    private boolean anyWasSmall;

    public FrameLimits(RaftConfig config, Coverage coverage) {
        this.coverage = coverage;
        threshold = Oversize.threshold(config);
        usualBytes = 2 * Oversize.ordinaryBytes(config.maxCommandBytes(), config.maxPendingBytes());
        raisedBytes = config.maxCommandBytes() + HEADER_BYTES;
    }

    /** Makes a server receive only frames of the usual size, like an earlier release. */
    public void restrict(int server) {
        small.set(server);
        anyWasSmall = true;
    }

    public void endRestrictions() {
        small.clear();
    }

    /** Checks the failure of a command that is within {@code maxCommandBytes}. */
    public void onCommandFailed(Throwable failure) {
        if (failure instanceof ProposalRefusedException refusal
                && refusal.reason() == ProposalRefusedException.Reason.TOO_LARGE) {
            if (!anyWasSmall) {
                throw new Violation("A3", "every member accepts large frames, but " + refusal.getMessage());
            }
            coverage.count(OversizeCounter.REFUSED_FOR_SMALL_MEMBERS);
        }
    }

    int sentBytes(Lane lane) {
        return switch (lane) {
            case ENTRIES -> raisedBytes;
            case BULK -> Math.max(usualBytes, HASH_REPLY_BYTES);
            case HEARTBEAT, URGENT -> usualBytes;
        };
    }

    int receivedBytes(int server) {
        return small.get(server) ? usualBytes : raisedBytes;
    }

    /** Whether the receiver accepts the frame. No repetition would deliver one above the sender's own limit, so that is a violation. */
    boolean admits(int to, Frame frame) {
        int bytes = frame.sizeBytes();
        if (bytes > sentBytes(frame.lane())) {
            throw new Violation("A3", "a frame of " + bytes + " bytes exceeds the limit of the lane " + frame.lane());
        }
        if (bytes > threshold && MessageCodec.decode(frame.joined()) instanceof ForwardedProposal) {
            coverage.count(OversizeCounter.FORWARDED);
        }
        if (frame.lane() == Lane.ENTRIES && bytes > receivedBytes(to)) {
            coverage.count(OversizeCounter.DROPPED_FOR_SMALL_MEMBERS);
            return false;
        }
        return true;
    }

    void onQueueFull(Frame frame) {
        if (frame.sizeBytes() > threshold) {
            coverage.count(OversizeCounter.DROPPED_BY_QUEUES);
        }
    }
}
