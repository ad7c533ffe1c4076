package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Why a rule keeps this server from bootstrapping or leading. The runtime turns a refusal into a sentence for the operator.
 *
 * @param nodes the nodes to which the reason refers, if any
 */
public record Refusal<R extends Enum<R>>(R reason, List<NodeId> nodes) {

    static <R extends Enum<R>> Optional<Refusal<R>> when(boolean applies, R reason) {
        return applies ? Optional.of(new Refusal<>(reason, List.of())) : Optional.empty();
    }

    static <R extends Enum<R>> Optional<Refusal<R>> ifAny(List<NodeId> nodes, R reason) {
        return nodes.isEmpty() ? Optional.empty() : Optional.of(new Refusal<>(reason, nodes));
    }
}
