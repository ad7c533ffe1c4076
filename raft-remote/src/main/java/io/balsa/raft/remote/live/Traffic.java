package io.balsa.raft.remote.live;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EntryEvent;
import io.balsa.raft.event.LogEvent;
import io.balsa.raft.event.MessageEvent;
import io.balsa.raft.event.RaftEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Aggregates message, entry and commit events. Safe for one producer and one consumer thread. */
final class Traffic {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final int MAX_TERMS = 12;

    private final Map<Message, Long> sent = new LinkedHashMap<>();
    private final Map<Message, Long> received = new LinkedHashMap<>();
    private final List<Double> commitMillis = new ArrayList<>();
    private final TreeMap<Long, Long> termsByFirstIndex = new TreeMap<>();

    private record Message(NodeId peer, String kind) {}

    synchronized void accept(RaftEvent event) {
        switch (event) {
            case MessageEvent.Sending message ->
                sent.merge(new Message(message.to(), message.messageType()), 1L, Long::sum);
            case MessageEvent.Received message ->
                received.merge(new Message(message.from(), message.messageType()), 1L, Long::sum);
            case LogEvent.Committed committed ->
                commitMillis.add(committed.duration().toNanos() / NANOS_PER_MILLI);
            case EntryEvent.Received entry -> appended(entry.index(), entry.term());
            default -> {}
        }
    }

    /** An appended entry replaces all entries from its index on (figure 3.1, AppendEntries, step 3). */
    private void appended(long index, long term) {
        termsByFirstIndex.tailMap(index, true).clear();
        Map.Entry<Long, Long> last = termsByFirstIndex.lastEntry();
        if (last == null || last.getValue() != term) {
            termsByFirstIndex.put(index, term);
        }
        if (termsByFirstIndex.size() > MAX_TERMS) {
            termsByFirstIndex.pollFirstEntry();
        }
    }

    /**
     * The message counts and the median commit time since the last call, and the first observed index of each recent
     * term.
     */
    synchronized Map<String, Object> take() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("sent", list(sent));
        json.put("received", list(received));
        json.put("commitMillis", median(commitMillis));
        List<List<Long>> terms = new ArrayList<>();
        termsByFirstIndex.forEach((index, term) -> terms.add(List.of(index, term)));
        json.put("terms", terms);
        sent.clear();
        received.clear();
        commitMillis.clear();
        return json;
    }

    private static List<Map<String, Object>> list(Map<Message, Long> counts) {
        List<Map<String, Object>> list = new ArrayList<>();
        counts.forEach((message, count) ->
                list.add(Map.of("peer", message.peer().value(), "kind", message.kind(), "count", count)));
        return list;
    }

    /** The median as a list of one number, or an empty list if there are no values. The page joins these lists. */
    private static List<Double> median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return sorted.isEmpty() ? List.of() : List.of(sorted.get(sorted.size() / 2));
    }
}
