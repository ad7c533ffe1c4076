package io.balsa.raft.cli.scan;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.GroupProgress;
import io.balsa.raft.cli.host.GroupFailure;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.waiting.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Visits all groups of a cluster in the order of their ids, by merging the hosts' paged lists. Its memory does not grow with them. */
public final class GroupScan {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final long PAUSE_MILLIS = 500;
    private static final int MAX_PASSES = 40;

    private final ClusterOptions options;
    private final Set<Long> excused;
    private final String cluster;
    private final boolean ofHosts;

    /** The work on each group. A {@link CommandFailure} or refused credentials end the scan. */
    @FunctionalInterface
    public interface Visitor {

        /** Returns whether there was anything to do. */
        boolean visit(Hosts hosts, GroupView group) throws GroupFailure, CommandFailure;

        /** Called before each pass. */
        default void beginPass() {}
    }

    GroupScan(ClusterOptions options, Set<Long> excused) throws CommandFailure {
        this.options = options;
        this.excused = excused;
        Hosts hosts = Hosts.findForScan(options);
        cluster = hosts.cluster();
        ofHosts = !hosts.areStandalone();
    }

    /** The cluster's name; empty if its nodes are too old to report it. */
    public String cluster() {
        return cluster;
    }

    /** Whether the servers are hosts, and not the nodes of a single group. */
    public boolean isOfHosts() {
        return ofHosts;
    }

    /**
     * Makes passes until one is complete, or until they have achieved nothing for a while. The first pass never suffices: the hosts
     * are listed at different times, so it can miss a group that moves.
     */
    public Coverage untilComplete(Visitor visitor, GroupProgress progress) throws CommandFailure, InterruptedException {
        long patienceNanos =
                Collections.min(List.of(PATIENCE, options.timeout(PATIENCE))).toNanos();
        Watched watched = new Watched(visitor);
        Coverage coverage = once(watched, progress);
        try (Waits.Wait wait = options.waits().begin()) {
            for (int pass = 2; ; pass++) {
                if (!coverage.isComplete()) {
                    wait.explain(coverage.errors().stream().findFirst().orElse(""));
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
                coverage = pass(watched, GroupProgress.silent(), new TreeSet<>(coverage.failed()));
                if (coverage.isComplete()
                        || pass == MAX_PASSES
                        || System.nanoTime() - watched.workedNanos > patienceNanos) {
                    return coverage;
                }
            }
        }
    }

    /** Makes one pass. */
    public Coverage once(Visitor visitor, GroupProgress progress) throws CommandFailure {
        if (progress.isShown()) {
            GroupCursor cursor = new GroupCursor(Hosts.findForScan(options));
            int groups = 0;
            while (cursor.next().isPresent()) {
                groups++;
            }
            progress.expect(groups);
        }
        Coverage coverage = pass(visitor, progress, new TreeSet<>());
        progress.finish();
        return coverage;
    }

    private Coverage pass(Visitor visitor, GroupProgress progress, Set<Integer> failedBefore) throws CommandFailure {
        Hosts hosts = Hosts.findForScan(options);
        GroupCursor cursor = new GroupCursor(hosts);
        Coverage coverage = new Coverage(new TreeSet<>(hosts.running().keySet()));
        SortedSet<Long> members = new TreeSet<>();
        visitor.beginPass();
        for (Optional<GroupView> next = cursor.next(); next.isPresent(); next = cursor.next()) {
            GroupView group = next.get();
            members.addAll(group.current().memberIds());
            failedBefore.remove(group.group());
            visit(visitor, hosts, group, coverage);
            progress.advance();
        }
        failedBefore.forEach(group -> coverage.fail(group, "no running host lists it any more"));
        if (ofHosts) { // a standalone node that is down cannot hide a group
            members.removeAll(coverage.hosts());
            members.forEach(host -> reportMissing(host, coverage));
            cursor.errors().forEach(coverage::gap);
            hosts.errorsOfNamed(excused).forEach(coverage::gap);
        }
        return coverage;
    }

    private static void visit(Visitor visitor, Hosts hosts, GroupView group, Coverage coverage) throws CommandFailure {
        try {
            if (group.isLeftover(hosts)) {
                coverage.note(
                        "skipped group " + group.group() + ": all its members have deleted it, and the replica on host "
                                + group.current().host() + " is obsolete");
            } else {
                visitor.visit(hosts, group);
                coverage.succeed();
            }
        } catch (GroupFailure e) {
            coverage.fail(group.group(), String.valueOf(e.getMessage()));
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            coverage.fail(group.group(), String.valueOf(e.getMessage()));
        }
    }

    private void reportMissing(long host, Coverage coverage) {
        if (excused.contains(host)) {
            coverage.excuse(host);
        } else {
            coverage.gap("host " + host
                    + " is a member but did not answer, and may have groups that no other host knows;"
                    + " start it, add its client address to --cluster, or accept that with --without-host " + host);
        }
    }

    /** Notes when a visitor last had something to do. */
    private static final class Watched implements Visitor {

        private final Visitor visitor;
        private long workedNanos = System.nanoTime();

        Watched(Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean visit(Hosts hosts, GroupView group) throws GroupFailure, CommandFailure {
            boolean worked = visitor.visit(hosts, group);
            if (worked) {
                workedNanos = System.nanoTime();
            }
            return worked;
        }

        @Override
        public void beginPass() {
            visitor.beginPass();
        }
    }
}
