package io.balsa.raft.explore;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.explore.DiskNode.Action;
import io.balsa.raft.explore.DiskNode.Packet;
import io.balsa.raft.explore.DiskNode.Stimulus;
import io.balsa.raft.explore.DiskNode.View;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The states of single {@link DiskNode}s. As in {@link ServerGraph}, each transition is computed once, by replaying a path to its source. */
final class DiskGraph {

    record Edge(Vertex source, Stimulus stimulus, Vertex target, List<Packet> sent) {}

    static final class Vertex {
        final NodeId id;
        final long hash;
        final View view;
        final List<Action> actions;
        private final Map<Stimulus, Edge> edges = new HashMap<>(4);
        private @Nullable Edge firstArrival; // null for an initial state
        private @Nullable Edge lastArrival; // null unless a second path was merged with the first

        private Vertex(NodeId id, long hash, DiskNode node) {
            this.id = id;
            this.hash = hash;
            view = node.view();
            actions = Arrays.stream(Action.values()).filter(node::allows).toList();
        }
    }

    private static final int MAX_SPARES = 2_000;

    private final DiskScope scope;
    private final Map<Vertex, DiskNode> spares = new HashMap<>(); // each saves one replay
    private final Map<Long, Vertex> vertices = new HashMap<>();
    private final Map<List<Packet>, List<Packet>> outputs = new HashMap<>(); // keeps one copy of each

    DiskGraph(DiskScope scope) {
        this.scope = scope;
    }

    int size() {
        return vertices.size();
    }

    Vertex start(NodeId id) {
        DiskNode node = DiskNode.first(scope, id);
        return vertices.computeIfAbsent(node.fingerprint(), hash -> new Vertex(id, hash, node));
    }

    Edge follow(Vertex source, Stimulus stimulus) {
        Edge known = source.edges.get(stimulus);
        if (known != null) {
            return known;
        }
        DiskNode spare = spares.remove(source);
        DiskNode after = (spare == null ? replay(source.id, source.firstArrival) : spare).handle(stimulus);
        int before = size();
        Vertex target = vertices.computeIfAbsent(after.fingerprint(), hash -> new Vertex(source.id, hash, after));
        Edge edge = new Edge(source, stimulus, target, outputs.computeIfAbsent(after.sent(), sent -> sent));
        source.edges.put(stimulus, edge);
        if (spares.size() == MAX_SPARES) {
            spares.clear();
        }
        spares.put(target, after);
        if (size() > before) {
            target.firstArrival = edge;
        } else if (target.lastArrival == null || target.hash != source.hash) {
            target.lastArrival = edge;
        }
        return edge;
    }

    private DiskNode replay(NodeId id, @Nullable Edge last) {
        return last == null
                ? DiskNode.first(scope, id)
                : replay(id, last.source.firstArrival).handle(last.stimulus);
    }

    /** Checks that each transition has the same effect after another path to its source. Returns the number of comparisons. */
    long confirmMerges() {
        long compared = 0;
        for (Vertex vertex : vertices.values()) {
            for (Edge edge : vertex.lastArrival == null ? List.<Edge>of() : vertex.edges.values()) {
                DiskNode node = replay(vertex.id, vertex.lastArrival).handle(edge.stimulus);
                if (node.fingerprint() != edge.target.hash || !node.sent().equals(edge.sent)) {
                    throw new AssertionError(
                            "the effect of " + edge.stimulus + " depends on the path to " + vertex.view);
                }
                compared++;
            }
        }
        return compared;
    }
}
