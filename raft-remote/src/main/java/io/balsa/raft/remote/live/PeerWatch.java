package io.balsa.raft.remote.live;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * Publishes peer status while a browser is connected. Polls peers that answer without credentials, and uses this node's
 * replication progress for the rest.
 */
final class PeerWatch implements AutoCloseable {

    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final RaftNode node;
    private final int group;
    private final AddressBook addresses;
    private final LiveStream stream;
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "raft-live-peers")) {
                @Override
                protected void terminated() {
                    client.ifPresent(admin -> admin.http().close());
                }
            };
    private final Set<String> shown = new TreeSet<>(); // this field and the next: timer thread only
    private final Set<NodeId> needCredentials = new HashSet<>();
    private Optional<AdminClient> client = Optional.empty();

    private PeerWatch(RaftNode node, int group, AddressBook addresses, LiveStream stream) {
        this.node = node;
        this.group = group;
        this.addresses = addresses;
        this.stream = stream;
    }

    static PeerWatch start(RaftNode node, int group, AddressBook addresses, LiveStream stream) {
        PeerWatch watch = new PeerWatch(node, group, addresses, stream);
        var _ = watch.timer.scheduleWithFixedDelay(watch::look, 0, LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        return watch;
    }

    private void look() {
        if (!stream.isWatched()) {
            shown.forEach(stream::forget);
            shown.clear();
            return;
        }
        Set<String> removed = new HashSet<>(shown);
        List<MemberStatus> members = node.members();
        needCredentials.retainAll(members.stream().map(MemberStatus::id).toList());
        for (MemberStatus member : members) {
            if (!member.id().equals(node.identity().node())) {
                String name = NodeWatch.nameOf(member.id());
                shown.add(name);
                removed.remove(name);
                stream.show(name, describe(member));
            }
        }
        removed.forEach(stream::forget);
        shown.removeAll(removed);
    }

    private Map<String, Object> describe(MemberStatus member) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "node");
        json.put("id", member.id().value());
        json.put("time", NodeWatch.millis(Instant.now()));
        json.put("role", member.role().name().toLowerCase(Locale.ROOT));
        member.lastContact().ifPresent(contact -> json.put("contactMillis", contact.toMillis()));
        try {
            ask(member.id()).ifPresentOrElse(report -> putReport(json, report), () -> putProgress(json, member));
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                needCredentials.add(member.id());
            }
            if (e.status() == 0 && member.lastContact().isEmpty()) {
                json.put("source", "silent");
            } else {
                putProgress(json, member);
            }
        } catch (IllegalArgumentException _) { // the JDK cannot dial the peer's address
            putProgress(json, member);
        }
        return json;
    }

    private Optional<JsonNode> ask(NodeId peer) {
        return addresses
                .clientAddress(peer)
                .filter(address -> !address.startsWith("https:") && !needCredentials.contains(peer))
                .map(ServerUrls::parse)
                .map(server -> client(server).health(server))
                .filter(report -> report.path("id").asLong(0) == peer.value());
    }

    private AdminClient client(URI server) {
        if (client.isEmpty()) {
            client = Optional.of(AdminClient.builder()
                    .servers(List.of(server))
                    .group(group)
                    .timeout(PATIENCE)
                    .build());
        }
        return client.get();
    }

    private static void putReport(Map<String, Object> json, JsonNode report) {
        json.put("source", "asked");
        json.put("live", report.path("live").asBoolean(true)); // a stopped node's endpoint still replies
        json.put("role", report.path("role").asString(""));
        json.put("term", report.path("term").asLong(0));
        json.put("leader", report.path("leaderId").asLong(0));
        json.put("commit", report.path("commitIndex").asLong(0));
        json.put("applied", report.path("appliedIndex").asLong(0));
        json.put("last", report.path("lastIndex").asLong(0));
    }

    /** Only a leader knows how much of its log a peer holds, and no node knows how much a peer has applied. */
    private void putProgress(Map<String, Object> json, MemberStatus member) {
        json.put("source", "raft");
        member.lag().ifPresent(lag -> {
            RaftStatus own = node.status();
            long last = Math.max(0, own.lastIndex() - lag);
            json.put("lag", lag);
            json.put("last", last);
            json.put("commit", Math.min(last, own.commitIndex()));
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
