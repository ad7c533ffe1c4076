package io.balsa.raft.cli.scan;

import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.HttpCallException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Merges the hosts' lists of replicas into groups, in the order of their ids. It holds one page for each host. */
final class GroupCursor {

    private final Hosts hosts;
    private final Map<Long, Iterator<Replica>> lists = new HashMap<>();
    private final Map<Long, Replica> heads = new HashMap<>();
    private final List<String> errors = new ArrayList<>();
    private Set<Long> consumed;

    GroupCursor(Hosts hosts) {
        this.hosts = hosts;
        consumed = hosts.running().keySet();
    }

    /** Empty after the last group. */
    Optional<GroupView> next() {
        consumed.forEach(this::advance);
        Optional<GroupView> group =
                GroupView.of(heads.values()).values().stream().findFirst();
        consumed = group.map(view -> view.replicas().keySet()).orElse(Set.of());
        return group;
    }

    private void advance(long host) {
        heads.remove(host);
        try {
            Iterator<Replica> list =
                    lists.computeIfAbsent(host, id -> hosts.storedOn(id).iterator());
            if (list.hasNext()) {
                heads.put(host, list.next());
            }
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            errors.add("cannot list the groups of " + hosts.address(host) + ": " + e.getMessage());
        }
    }

    /** Why some lists ended early. */
    List<String> errors() {
        return errors;
    }
}
