package io.balsa.raft.testkit.coverage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The coverage counts of one run or of a whole sweep. Not thread-safe. */
public final class Coverage {

    private static final Counter[] COUNTERS = Counter.values();
    private static final Mark[] MARKS = Mark.values();

    private final Tally<Counter> counts = new Tally<>(COUNTERS);
    private final Tally<Mark> marks = new Tally<>(MARKS);
    private final Tally<HostCounter> hostCounts = new Tally<>(HostCounter.values());
    private final Tally<PolicyCounter> policyCounts = new Tally<>(PolicyCounter.values());
    private final Tally<OversizeCounter> oversizeCounts = new Tally<>(OversizeCounter.values());
    private final Tally<WitnessCounter> witnessCounts = new Tally<>(WitnessCounter.values());

    public Coverage() {}

    /** Counts one occurrence. */
    public void count(Counter counter) {
        counts.add(counter, 1);
    }

    /** Counts several occurrences. */
    public void count(Counter counter, long times) {
        if (times < 0) {
            throw new IllegalArgumentException(counter + " happened " + times + " times");
        }
        counts.add(counter, times);
    }

    /** Counts one occurrence on a multi-group host. */
    public void count(HostCounter counter) {
        count(counter, 1);
    }

    public void count(HostCounter counter, long times) {
        hostCounts.add(counter, times);
    }

    /** Counts occurrences in a self-managed cluster. */
    public void count(PolicyCounter counter, long times) {
        policyCounts.add(counter, times);
    }

    /** Counts one occurrence in a run with oversized commands. */
    public void count(OversizeCounter counter) {
        oversizeCounts.add(counter, 1);
    }

    /** Counts one occurrence in a run with a witness. */
    public void count(WitnessCounter counter) {
        witnessCounts.add(counter, 1);
    }

    /** Counts one occurrence of a mark. */
    public void see(Mark mark) {
        marks.add(mark, 1);
    }

    public long of(Counter counter) {
        return counts.of(counter);
    }

    public long of(Mark mark) {
        return marks.of(mark);
    }

    public long of(HostCounter counter) {
        return hostCounts.of(counter);
    }

    public long of(OversizeCounter counter) {
        return oversizeCounts.of(counter);
    }

    /** The floor of this counter for the runs that had oversized commands. */
    public long floorOf(OversizeCounter counter) {
        return of(HostCounter.RUNS) > 0 && counter.isRareOnHosts() ? 0 : counter.floorFor(of(OversizeCounter.RUNS));
    }

    public long of(WitnessCounter counter) {
        return witnessCounts.of(counter);
    }

    public long of(PolicyCounter counter) {
        return policyCounts.of(counter);
    }

    /**
     * Runs of hosts, of self-managed clusters and with a witness have their own floors, which replace those of {@link Counter}. Returns each of these
     * floors with its count, or nothing for other runs.
     */
    public Map<Floor, Long> ownFloors() {
        Map<Floor, Long> floors = new LinkedHashMap<>();
        if (of(HostCounter.RUNS) > 0) {
            Stream.of(HostCounter.values()).forEach(counter -> floors.put(counter, of(counter)));
        } else if (of(PolicyCounter.RUNS) > 0) {
            Stream.of(PolicyCounter.values()).forEach(counter -> floors.put(counter, of(counter)));
        } else if (of(WitnessCounter.RUNS) > 0) {
            Stream.of(WitnessCounter.values()).forEach(counter -> floors.put(counter, of(counter)));
        }
        return floors;
    }

    /** Adds what another run has counted. */
    public void add(Coverage other) {
        counts.addAll(other.counts);
        marks.addAll(other.marks);
        hostCounts.addAll(other.hostCounts);
        oversizeCounts.addAll(other.oversizeCounts);
        policyCounts.addAll(other.policyCounts);
        witnessCounts.addAll(other.witnessCounts);
    }

    /** All non-zero counters, in one line. */
    public String line() {
        StringJoiner line = new StringJoiner(" ");
        for (Counter counter : COUNTERS) {
            if (of(counter) > 0) {
                line.add(counter.key() + "=" + of(counter));
            }
        }
        return line.toString();
    }

    /**
     * A bound that a sweep missed.
     *
     * @param count the actual count
     * @param bound the floor or ceiling
     */
    public record Shortfall(Counter counter, long count, long bound) {
        @Override
        public String toString() {
            return counter.label() + ": " + count + ", but should be " + (counter.isCeiling() ? "below " : "at least ")
                    + bound;
        }
    }

    /** The counters that miss their bounds for this many seeds. */
    public List<Shortfall> missing(long seeds) {
        List<Shortfall> missing = new ArrayList<>();
        for (Counter counter : COUNTERS) {
            if (!counter.isMetBy(of(counter), seeds)) {
                missing.add(new Shortfall(counter, of(counter), counter.boundFor(seeds)));
            }
        }
        return missing;
    }

    /** The reachable marks that never occurred. */
    public List<Mark> unseenMarks() {
        List<Mark> unseenMarks = new ArrayList<>();
        for (Mark mark : MARKS) {
            if (mark.reachability() == Reachability.REACHABLE && of(mark) == 0) {
                unseenMarks.add(mark);
            }
        }
        return unseenMarks;
    }

    /** A table of every counter with its bound for this many seeds, and of the unreachable and unseen marks. */
    public String table(long seeds) {
        StringBuilder table = new StringBuilder();
        if (of(OversizeCounter.RUNS) > 0) {
            for (OversizeCounter counter : OversizeCounter.values()) {
                table.append(String.format(
                        Locale.ROOT, "%-52s %12d   >= %d%n", counter.label(), of(counter), floorOf(counter)));
            }
        }
        if (!ownFloors().isEmpty()) {
            ownFloors()
                    .forEach((floor, count) -> table.append(String.format(
                            Locale.ROOT, "%-52s %12d   >= %d%n", floor.label(), count, floor.floorFor(seeds))));
            return table.toString();
        }
        for (Counter counter : COUNTERS) {
            table.append(row(counter, seeds));
        }
        for (Mark mark : MARKS) {
            if (mark.reachability() != Reachability.REACHABLE) {
                table.append(String.format(
                        Locale.ROOT,
                        "%-52s %12s   %s%n",
                        mark.label(),
                        "",
                        mark.reachability().reason()));
            } else if (of(mark) == 0) {
                table.append(String.format(Locale.ROOT, "%-52s %12d   NEVER SEEN%n", mark.label(), 0));
            }
        }
        return table.toString();
    }

    private String row(Counter counter, long seeds) {
        String bound = (counter.isCeiling() ? "< " : ">= ") + counter.boundFor(seeds);
        String verdict = counter.isMetBy(of(counter), seeds)
                ? counter.isOnlyReported(seeds) ? "(reported only)" : "ok"
                : "MISSED";
        return String.format(Locale.ROOT, "%-52s %12d   %-10s %s%n", counter.label(), of(counter), bound, verdict);
    }
}
