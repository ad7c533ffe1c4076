package io.balsa.raft.remote.client;

import io.balsa.raft.ProposalRefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts admitted calls against the client's limits. Beyond the limits lies a reserve for the shares that hold little, so one group's
 * backlog refuses no other group's calls. Calls are admitted under the client's lock, but released without it, so that the client's thread
 * does not contend with callers.
 */
final class Quota {

    private static final int RESERVE_DIVISOR = 4;
    private static final int LIGHT_USE_DIVISOR = 64;
    private static final int UNUSED_SHARES = 256;

    /** A group has one share for each of these. */
    enum Traffic {
        COMMANDS,
        RENEWALS,
        READS,
        WATCHES
    }

    private record Key(int group, Traffic traffic) {}

    private static final class Count {
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicLong bytes = new AtomicLong();

        boolean fits(int callBytes, long callLimit, long byteLimit) {
            return calls.get() < callLimit && bytes.get() + callBytes <= byteLimit;
        }

        void add(int moreCalls, int moreBytes) {
            bytes.addAndGet(moreBytes);
            calls.addAndGet(moreCalls);
        }
    }

    private final long maxCalls;
    private final long maxBytes;
    private final Count requests = new Count();
    private final Count watches = new Count();
    private final Map<Key, Share> shares = new HashMap<>();
    private int maxShares = UNUSED_SHARES;

    Quota(ClientSettings settings) {
        maxCalls = settings.maxPendingRequests();
        maxBytes = settings.maxPendingBytes();
    }

    /** A share without calls may be dropped, so the caller must admit its call before it asks for another share. */
    Share shareOf(int group, Traffic traffic) {
        if (shares.size() > maxShares) {
            shares.values().removeIf(share -> share.own.calls.get() == 0);
            maxShares = 2 * shares.size() + UNUSED_SHARES;
        }
        return shares.computeIfAbsent(
                new Key(group, traffic),
                key -> key.traffic == Traffic.WATCHES
                        ? new Share(watches, "watches")
                        : new Share(requests, "requests"));
    }

    /** One group's calls of one kind. */
    final class Share {
        private final Count own = new Count();
        private final Count total;
        private final String noun;

        private Share(Count total, String noun) {
            this.total = total;
            this.noun = noun;
        }

        /** Counts a call, or returns why it is refused. */
        Optional<ProposalRefusedException> admit(int bytes) {
            if (bytes > maxBytes) {
                return Optional.of(new ProposalRefusedException(
                        ProposalRefusedException.Reason.TOO_LARGE,
                        "a request of " + bytes + " bytes exceeds the client's limit of " + maxBytes
                                + ", which maxPending sets"));
            }
            if (!total.fits(bytes, maxCalls, maxBytes) && !fitsReserve(bytes)) {
                return Optional.of(new ProposalRefusedException(
                        ProposalRefusedException.Reason.OVERLOADED,
                        "the client already has " + total.calls + " " + noun + " of " + total.bytes
                                + " bytes pending"));
            }
            own.add(1, bytes);
            total.add(1, bytes);
            return Optional.empty();
        }

        /** Whether only one call is pending in all shares that count against the same limit. */
        boolean isAlone() {
            return total.calls.get() == 1;
        }

        private boolean fitsReserve(int bytes) {
            return own.fits(bytes, maxCalls / LIGHT_USE_DIVISOR, maxBytes / LIGHT_USE_DIVISOR)
                    && total.fits(bytes, maxCalls + maxCalls / RESERVE_DIVISOR, maxBytes + maxBytes / RESERVE_DIVISOR);
        }

        void release(int bytes) {
            own.add(-1, -bytes);
            total.add(-1, -bytes);
        }
    }
}
