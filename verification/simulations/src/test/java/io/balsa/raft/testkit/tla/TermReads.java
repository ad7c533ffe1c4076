package io.balsa.raft.testkit.tla;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadReply;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Numbers the reads that reach the leader of one term. In the specification, these numbers are the heartbeat rounds. */
final class TermReads {

    private record Read(NodeId reader, long id) {}

    private final Map<Read, Long> numbers = new HashMap<>();
    private final NavigableMap<Long, Long> arrivedBefore = new TreeMap<>(Map.of(0L, 0L)); // by real round

    /** Returns false for a repeated request. */
    boolean add(NodeId reader, long id, long latestRound) {
        boolean isNew = numbers.putIfAbsent(new Read(reader, id), numbers.size() + 1L) == null;
        arrivedBefore.put(latestRound + 1, (long) numbers.size());
        return isNew;
    }

    long arrivedBefore(long round) {
        return arrivedBefore.floorEntry(round).getValue();
    }

    /** The number and the read index of each read that the Ready answers. */
    Set<List<Long>> servedBy(NodeId server, Ready ready) {
        Set<List<Long>> served = new LinkedHashSet<>();
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.ReadReady read && numbers.containsKey(new Read(server, read.read()))) {
                served.add(List.of(numbers.get(new Read(server, read.read())), read.index()));
            }
        }
        for (Message message : ready.messages()) {
            if (message instanceof ReadReply reply) {
                served.add(List.of(numbers.getOrDefault(new Read(reply.to(), reply.id()), 0L), reply.index()));
            }
        }
        return served;
    }
}
