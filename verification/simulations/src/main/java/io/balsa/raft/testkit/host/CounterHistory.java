package io.balsa.raft.testkit.host;

import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the results that a group's clients receive with what its replicas apply. Each command increments a counter
 * and returns it, so a history is linearizable under two conditions. No command is counted twice, and each operation
 * sees every command that completed before the operation began.
 */
final class CounterHistory {

    /** The id shared by commands with identical bytes, which only their session can distinguish. */
    static final long ANONYMOUS = 0;

    /**
     * The state at the start of an operation: the highest count that any client had seen, and the number of restores.
     */
    record Start(long count, int restores) {}

    private final Map<Long, Long> countByCommand = new HashMap<>();
    private final Set<Long> refused = new HashSet<>();
    private final Set<Long> anonymousCounts = new HashSet<>();
    private final Set<Long> acknowledgedAnonymousCounts = new HashSet<>();
    private final List<Long> restoredCounts = new ArrayList<>();
    private long commands;
    private long anonymousCommands; // sent and not refused
    private long highestObserved;

    Start now() {
        return new Start(highestObserved, restoredCounts.size());
    }

    long newCommand() {
        return ++commands;
    }

    long newAnonymousCommand() {
        anonymousCommands++;
        return ANONYMOUS;
    }

    /** Called by every replica that applies the command. */
    void onApplied(long command, long count) {
        if (command == ANONYMOUS) {
            anonymousCounts.add(count);
            requireAnonymousWereSent();
            return;
        }
        Long earlier = countByCommand.putIfAbsent(command, count);
        if (earlier != null && earlier != count) {
            throw new Violation("R4", "command " + command + " is applied twice, as " + earlier + " and " + count);
        }
        if (refused.contains(command)) {
            throw new Violation("R6", "command " + command + " is applied after it was reported as not applied");
        }
    }

    void onAcknowledged(long command, long count, Start start) {
        boolean matchesCommand = command == ANONYMOUS
                ? anonymousCounts.contains(count) && acknowledgedAnonymousCounts.add(count)
                : countByCommand.getOrDefault(command, -1L) == count;
        if (!matchesCommand) {
            throw new Violation(
                    "R6",
                    "command " + command + " is acknowledged with the result " + count
                            + ", which belongs to another command");
        }
        observe("command " + command, count, survivingCount(start) + 1);
    }

    /** The client learned that the command was applied, but not its result. */
    void onResultDropped(long command) {
        if (command != ANONYMOUS && !countByCommand.containsKey(command)) {
            throw new Violation("R6", "command " + command + " is reported as applied, but was not");
        }
    }

    void onRefused(long command) {
        if (command == ANONYMOUS) {
            anonymousCommands--;
            requireAnonymousWereSent();
        } else if (refused.add(command) && countByCommand.containsKey(command)) {
            throw new Violation("R6", "command " + command + " is reported as not applied, but was");
        }
    }

    void onRead(long count, Start start) {
        observe("a read", count, survivingCount(start));
    }

    /**
     * Records a restore from a backup with this count; a count of 0 means a new bootstrap. The commands after that
     * count are lost.
     */
    void onRestored(long count) {
        countByCommand.values().removeIf(later -> later > count);
        anonymousCounts.removeIf(later -> later > count);
        acknowledgedAnonymousCounts.removeIf(later -> later > count);
        restoredCounts.add(count);
        highestObserved = count;
    }

    /** Returns how many of the commands counted at the start still exist. A restore since then may have undone some. */
    long survivingCount(Start start) {
        return restoredCounts.stream().skip(start.restores).reduce(start.count, Math::min);
    }

    private void observe(String operation, long count, long minimum) {
        highestObserved = Math.max(highestObserved, count);
        if (count < minimum) {
            throw new Violation("R1", operation + " returned " + count + " instead of at least " + minimum);
        }
    }

    private void requireAnonymousWereSent() {
        if (anonymousCounts.size() > anonymousCommands) {
            throw new Violation(
                    "R4",
                    anonymousCounts.size() + " anonymous commands are applied, but only " + anonymousCommands
                            + " were sent and not refused");
        }
    }
}
