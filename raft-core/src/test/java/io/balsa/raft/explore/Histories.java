package io.balsa.raft.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers the distinct histories. A <em>history</em> holds the facts that the safety checks need and that no single
 * server knows: the leader of each term, and the committed entries.
 */
final class Histories {

    /**
     * The cluster's history up to one state.
     *
     * @param leaders the leader of each term, from term 1 on; 0 if the term had none
     * @param committedLogId the {@link LogTree} id of the log up to the highest index that was ever committed
     * @param commitTerms for each committed entry, the term of the leader that committed it
     */
    record History(List<Integer> leaders, int committedLogId, List<Long> commitTerms) {

        int leaderOf(long term) {
            return leaders.size() < term ? 0 : leaders.get((int) term - 1);
        }

        History withLeader(int server, long term) {
            List<Integer> next = new ArrayList<>(leaders);
            while (next.size() < term) {
                next.add(0);
            }
            next.set((int) term - 1, server);
            return new History(next, committedLogId, commitTerms);
        }

        History withCommitted(int logId, int length, long term) {
            List<Long> next = new ArrayList<>(commitTerms);
            while (next.size() < length) {
                next.add(term);
            }
            return new History(leaders, logId, next);
        }
    }

    private final List<History> histories = new ArrayList<>();
    private final Map<History, Integer> numbers = new HashMap<>();
    private final LogTree logs;
    private final ItemHashes hashes;

    Histories(LogTree logs, List<Renaming> renamings) {
        this.logs = logs;
        hashes = new ItemHashes(renamings);
        numberOf(new History(List.of(), LogTree.EMPTY, List.of()));
    }

    History get(int number) {
        return histories.get(number);
    }

    /** The highest number of committed entries in any history. */
    int mostCommitted() {
        return histories.stream()
                .mapToInt(history -> history.commitTerms.size())
                .max()
                .orElse(0);
    }

    /** The highest number of terms with a leader in any history. */
    int mostLeaders() {
        return histories.stream()
                .mapToInt(history -> (int)
                        history.leaders.stream().filter(leader -> leader > 0).count())
                .max()
                .orElse(0);
    }

    /** The hashes of all histories. */
    ItemHashes hashes() {
        return hashes;
    }

    int numberOf(History history) {
        Integer known = numbers.putIfAbsent(history, histories.size());
        if (known != null) {
            return known;
        }
        histories.add(history);
        hashes.add(renaming -> "past " + canonicalText(history, renaming));
        return histories.size() - 1;
    }

    private String canonicalText(History history, Renaming renaming) {
        List<Long> leaders = history.leaders.stream()
                .map(leader -> leader == 0 ? 0 : renaming.of(leader))
                .toList();
        return "led by " + leaders + ", committed " + logs.text(history.committedLogId) + " in " + history.commitTerms;
    }
}
