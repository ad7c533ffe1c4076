package io.balsa.raft.explore;

/** An event at one server, encoded as a number to keep exploration steps cheap. */
final class Event {

    /** The core's next deadline is reached. */
    static final int TIMEOUT = 1;
    /** The minimum election timeout has passed, but the server's own deadline has not. */
    static final int MIN_TIMEOUT_PASSED = 2;
    /** The server loses its unsynced writes and restarts. */
    static final int CRASH = 3;
    /** The runtime processes the Ready that the last inputs produced. */
    static final int PROCESS_READY = 4;

    private static final int PROPOSAL = 16;
    private static final int SYNC = 32;
    private static final int MESSAGE = 64;

    private Event() {}

    /** The command with this number is proposed. */
    static int proposal(int number) {
        return PROPOSAL + number;
    }

    static boolean isProposal(int event) {
        return event >= PROPOSAL && event < SYNC;
    }

    static int proposalOf(int event) {
        return event - PROPOSAL;
    }

    /** This many of the oldest pending writes become durable, in one sync. */
    static int sync(int writes) {
        return SYNC + writes;
    }

    static boolean isSync(int event) {
        return event >= SYNC && event < MESSAGE;
    }

    static int writesOf(int event) {
        return event - SYNC;
    }

    /** The message with this number arrives. */
    static int arrival(int message) {
        return MESSAGE + message;
    }

    static boolean isArrival(int event) {
        return event >= MESSAGE;
    }

    static int messageOf(int event) {
        return event - MESSAGE;
    }

    static String describe(int event, Messages messages) {
        if (isArrival(event)) {
            return "receives " + messages.get(messageOf(event));
        }
        if (isSync(event)) {
            return "syncs its oldest " + writesOf(event) + " writes";
        }
        if (isProposal(event)) {
            return "receives proposal " + proposalOf(event);
        }
        return switch (event) {
            case TIMEOUT -> "times out";
            case MIN_TIMEOUT_PASSED -> "hears nothing for an election timeout";
            case CRASH -> "crashes and restarts";
            case PROCESS_READY -> "processes its Ready";
            default -> throw new IllegalArgumentException("unknown event: " + event);
        };
    }
}
