package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.remote.live.Controls.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** The demo's servers and the faults injected into each. Thread-safe. */
final class DemoServers implements AutoCloseable {

    private enum Condition {
        STARTING,
        RUNNING,
        PAUSED,
        KILLED
    }

    /** The last known state of one server. */
    private static final class Server {
        private Condition condition = Condition.STARTING;
        private boolean cutOff;
        private boolean leads;
        private long term;
    }

    private final LocalCluster cluster;
    private final SortedMap<Long, Server> servers = new TreeMap<>();
    private volatile Runnable onChange = () -> {};

    DemoServers(LocalCluster cluster, int size) {
        this.cluster = cluster;
        for (long id = 1; id <= size; id++) {
            servers.put(id, new Server());
        }
    }

    /** Starts all servers and waits until they reply. Later, the listener runs whenever a server comes up or exits. */
    void startAll(Runnable listener) throws IOException {
        cluster.startAll();
        synchronized (this) {
            onChange = listener;
            servers.keySet().forEach(this::watchProcess);
        }
    }

    List<URI> clients() {
        return cluster.clients();
    }

    URI client(long id) {
        return cluster.client(id);
    }

    /** Records a status report from a server. */
    void onStatus(JsonNode node) {
        long id = node.path("id").asLong(0);
        boolean isUp;
        synchronized (this) {
            Server server = servers.get(id);
            if (server == null) {
                return;
            }
            server.leads = node.path("role").asString("").equals("leader");
            server.term = node.path("term").asLong(0);
            isUp = server.condition == Condition.STARTING;
            if (isUp) {
                server.condition = Condition.RUNNING;
                updatePartition(id, server);
            }
        }
        if (isUp) {
            onChange.run();
        }
    }

    /**
     * Returns the server to try first for a write. Skips partitioned servers, which may wrongly believe that they lead.
     */
    synchronized URI mostLikelyToLead() {
        return servers.entrySet().stream()
                .filter(entry -> entry.getValue().condition == Condition.RUNNING && !entry.getValue().cutOff)
                .max(Comparator.comparing((Map.Entry<Long, Server> entry) -> entry.getValue().leads)
                        .thenComparingLong(entry -> entry.getValue().term))
                .map(entry -> cluster.client(entry.getKey()))
                .orElseGet(() -> cluster.client(1));
    }

    /** Applies an action from the page to a server, such as {@code pause} or {@code kill}. */
    synchronized void applyAction(long id, String action) throws RefusedException {
        Server server = servers.get(id);
        if (server == null) {
            throw new RefusedException("there is no node " + id);
        }
        try {
            switch (action) {
                case "pause" -> {
                    require(server.condition == Condition.RUNNING, id, server);
                    cluster.pause(id);
                    server.condition = Condition.PAUSED;
                }
                case "continue" -> {
                    require(server.condition == Condition.PAUSED, id, server);
                    cluster.resume(id);
                    server.condition = Condition.RUNNING;
                }
                case "kill" -> {
                    require(server.condition != Condition.KILLED, id, server);
                    server.condition = Condition.KILLED;
                    cluster.kill(id);
                }
                case "restart" -> {
                    require(server.condition == Condition.KILLED, id, server);
                    restart(id, server);
                }
                case "cut" -> cutOff(id, server, true);
                case "heal" -> cutOff(id, server, false);
                default -> throw new RefusedException("unknown action '" + action + "'");
            }
        } catch (IOException | UncheckedIOException e) {
            throw new RefusedException("node " + id + ": " + e.getMessage());
        }
    }

    private static void require(boolean possible, long id, Server server) throws RefusedException {
        if (!possible) {
            throw new RefusedException("node " + id + " is " + name(server.condition));
        }
    }

    private void restart(long id, Server server) throws IOException {
        server.condition = Condition.STARTING;
        server.leads = false;
        updatePartition(id, server);
        cluster.start(id);
        watchProcess(id);
    }

    private void cutOff(long id, Server server, boolean isCutOff) {
        server.cutOff = isCutOff;
        updatePartition(id, server);
    }

    /** A starting server stays partitioned until its first status, or it would vote while the page shows no quorum. */
    private void updatePartition(long id, Server server) {
        Path marker = CutOffTransport.markerOf(cluster.dataOf(id));
        try {
            if (server.cutOff || server.condition == Condition.STARTING) {
                Files.writeString(marker, "");
            } else {
                Files.deleteIfExists(marker);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Notices when a server exits, also unexpectedly. The callback needs this object's lock, whose holder may be
     * waiting for a process to exit. The common pool reports process exits and may have only one thread, so the
     * callback runs on its own thread.
     */
    private void watchProcess(long id) {
        Process process = cluster.process(id);
        var _ = process.onExit()
                .thenRunAsync(() -> onExit(id, process), watch -> new Thread(watch, "kv-demo-watch-" + id).start());
    }

    private void onExit(long id, Process process) {
        synchronized (this) {
            Server server = servers.get(id);
            if (server == null || !cluster.process(id).equals(process)) {
                return; // the server has been restarted
            }
            server.condition = Condition.KILLED;
        }
        onChange.run();
    }

    /** Returns each server's state by id, for the page. */
    synchronized Map<Long, Object> describe() {
        Map<Long, Object> json = new LinkedHashMap<>();
        servers.forEach(
                (id, server) -> json.put(id, Map.of("condition", name(server.condition), "cutOff", server.cutOff)));
        return json;
    }

    private static String name(Condition condition) {
        return condition.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public synchronized void close() {
        onChange = () -> {};
        cluster.close();
    }
}
