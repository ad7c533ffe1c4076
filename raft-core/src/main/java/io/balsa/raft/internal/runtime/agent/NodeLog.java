package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Collection;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs lines that begin with a node's id and cluster. Formats and arguments are those of SLF4J. Thread-safe. */
public record NodeLog(NodeId node, String cluster) {

    /** The runtime's logger, for lines that have a prefix of their own. */
    public static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    private static final String PREFIX = "node={} cluster={} ";

    public static NodeLog of(NodeIdentity identity) {
        return new NodeLog(identity.node(), identity.cluster());
    }

    /** Lists nodes for a log line or a health problem. */
    public static String named(Collection<NodeId> ids) {
        return ids.stream().limit(20).map(id -> "node " + id.value()).collect(Collectors.joining(" and "));
    }

    public void debug(String format, Object... arguments) {
        LOG.debug(PREFIX + format, withPrefix(arguments));
    }

    public void info(String format, Object... arguments) {
        LOG.info(PREFIX + format, withPrefix(arguments));
    }

    public void warn(String format, Object... arguments) {
        LOG.warn(PREFIX + format, withPrefix(arguments));
    }

    public void error(String format, Object... arguments) {
        LOG.error(PREFIX + format, withPrefix(arguments));
    }

    private Object[] withPrefix(Object[] arguments) {
        Object[] all = new Object[2 + arguments.length];
        all[0] = node.value();
        all[1] = cluster;
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return all;
    }
}
