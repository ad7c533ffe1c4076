package io.balsa.raft.cli.backup;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.GroupProgress;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cli.host.GroupFailure;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.cli.scan.Coverage;
import io.balsa.raft.cli.scan.GroupScan;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One run of {@code balsa backup --all-groups}. It downloads the groups that have no file yet, and then writes the manifest. */
public final class ClusterBackup {

    private static final String REMEDY =
            "if the quorum is lost, keep the data directories: force-membership recovers the entries beyond this backup";

    private final GroupScan scan;
    private final AdminClient admin;
    private final BackupDirectory directory;
    private final ReadPolicy policy;
    private final Output output;
    private final Set<Long> unresponsive = new HashSet<>();
    private int kept;
    private int recognized;
    private int shortened;

    public ClusterBackup(GroupScan scan, AdminClient admin, Path directory, ReadPolicy policy, Output output) {
        this.scan = scan;
        this.admin = admin;
        this.directory = new BackupDirectory(directory);
        this.policy = policy;
        this.output = output;
    }

    /** Returns the exit code. */
    public int run() throws CommandFailure, InterruptedException {
        try {
            Closeable lock = directory.claim();
            boolean complete;
            try (lock) {
                Origin origin = begin();
                Coverage coverage = scan.untilComplete(this::download, output.progress("backing up"));
                coverage.warnings().forEach(output::warn);
                if (shortened > 0) {
                    output.warn("warning: the backup lacks log entries of " + Output.groups(shortened) + "; " + REMEDY);
                }
                complete = coverage.isComplete();
                if (complete) {
                    finish(origin, coverage);
                } else {
                    reportIncomplete(origin, coverage);
                }
            }
            if (complete) {
                directory.deleteLock();
            }
            return complete ? ExitCode.OK : ExitCode.FAILED;
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private Origin begin() throws IOException, CommandFailure {
        Instant started = now();
        Optional<Origin> earlier = directory.readMarker();
        if (earlier.isPresent()) {
            resume(earlier.get());
            if (kept > 0) {
                started = earlier.get().started();
                output.warn("resuming the backup that began at " + started + ", and keeping its files of "
                        + Output.groups(kept) + "; for current data, use a new directory");
            }
        }
        Origin origin = new Origin(scan.cluster(), scan.isOfHosts(), policy == ReadPolicy.LOCAL, started);
        directory.writeMarker(origin);
        return origin;
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    /** Makes sure that the files come from this cluster, and deletes corrupt ones. */
    private void resume(Origin earlier) throws IOException, CommandFailure {
        if (!earlier.cluster().equals(scan.cluster()) || earlier.ofHosts() != scan.isOfHosts()) {
            throw foreign("it comes from another cluster, named '" + earlier.cluster() + "'");
        }
        GroupProgress progress = output.progress("verifying earlier files");
        progress.expect(directory.countGroups());
        directory.forEachGroup(group -> {
            try {
                GroupFile.verify(directory.file(group), earlier.nameOf(group));
                kept++;
            } catch (IOException e) {
                output.warn("downloading " + directory.file(group) + " again: " + e.getMessage());
                Files.delete(directory.file(group));
            }
            progress.advance();
        });
        progress.finish();
        if (kept == 0) {
            return;
        }
        if (earlier.local() && policy != ReadPolicy.LOCAL) {
            throw foreign("it was taken with --local, so it may lack acknowledged writes");
        }
        scan.once(this::compareHistory, GroupProgress.silent());
        if (recognized == 0) {
            throw foreign("none of its groups runs on these servers");
        }
    }

    /** Checks a kept file against its running group. Cluster names repeat: in a test environment, and after a restore. */
    private boolean compareHistory(Hosts hosts, GroupView group) throws CommandFailure, GroupFailure {
        Path file = directory.file(group.group());
        if (!Files.exists(file)) {
            return false;
        }
        List<Replica> replicas = group.runningMembers(hosts);
        ClusterIdentity running = ClusterIdentity.in(admin.group(group.group())
                .status(hosts.address(replicas.getFirst().host())));
        try {
            GroupFile earlier = GroupFile.read(file);
            Optional<String> difference = earlier.identity().differenceFrom(running);
            if (difference.isPresent()) {
                throw foreign("its group " + group.group() + " " + difference.get());
            }
            // A group with a leader has merely moved on since the earlier run.
            if (policy == ReadPolicy.LOCAL && replicas.stream().noneMatch(Replica::leads)) {
                reportMissingEntries(group, earlier.header().info().index(), replicas);
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
        recognized++;
        return true;
    }

    private CommandFailure foreign(String reason) {
        return new CommandFailure(
                "cannot resume the incomplete backup in " + directory + ": " + reason + "; use a new directory");
    }

    private boolean download(Hosts hosts, GroupView group) throws GroupFailure, CommandFailure {
        Path file = directory.file(group.group());
        if (Files.exists(file)) {
            return false;
        }
        List<Replica> sources = new ArrayList<>(
                policy == ReadPolicy.LOCAL ? group.runningMembers(hosts) : group.followingLeader(hosts));
        sources.sort(Comparator.comparing(source -> unresponsive.contains(source.host())));
        List<String> errors = new ArrayList<>();
        for (Replica source : sources) {
            try {
                SnapshotInfo info =
                        admin.group(group.group()).backup(hosts.address(source.host()), file, policy, (_, _) -> {});
                if (policy == ReadPolicy.LOCAL) {
                    reportMissingEntries(group, info.index(), sources);
                    reportIfUnconfirmed(group, source);
                }
                return true;
            } catch (HttpCallException e) {
                onFailedDownload(source, e);
                errors.add("node " + source.host() + ": " + e.getMessage());
            }
        }
        throw new GroupFailure(String.join("; ", errors));
    }

    /** A replica that missed its removal still lists itself. Only a leader, or a majority of its voters, would show the removal. */
    private void reportIfUnconfirmed(GroupView group, Replica source) {
        List<Long> voters = group.current().voters();
        long heard = group.holders().stream()
                .filter(replica -> voters.contains(replica.host()))
                .count();
        if (group.current().leaderId().isEmpty() && 2 * heard <= voters.size()) {
            output.warn("warning: the file of group " + group.group() + " may be outdated: node " + source.host()
                    + " knows no leader and may have been removed");
        }
    }

    /** Compares a file with the replicas' logs as they were listed, which was before this run exported anything of the group. */
    private void reportMissingEntries(GroupView group, long exportedIndex, List<Replica> replicas) {
        long lastIndex = replicas.stream().mapToLong(Replica::lastIndex).max().orElse(0);
        if (lastIndex > exportedIndex) {
            shortened++;
            output.warn("warning: the file of group " + group.group() + " " + lacks(lastIndex, exportedIndex));
        }
    }

    /** A server without a leader does not know whether its last entries are committed. */
    public static String leftOut(long lastIndex, long exportedIndex) {
        return "warning: the backup " + lacks(lastIndex, exportedIndex) + "; " + REMEDY;
    }

    /** The end of a sentence about a file that was exported at this index of a longer log. */
    public static String lacks(long lastIndex, long exportedIndex) {
        long first = exportedIndex + 1;
        return "lacks the log " + (first == lastIndex ? "entry " : "entries " + first + " to ") + lastIndex
                + ", which may have been acknowledged";
    }

    /** A hung host costs a timeout, so later groups try it last. */
    private void onFailedDownload(Replica source, HttpCallException failure) throws CommandFailure {
        if (failure.isAccessDenied()) {
            throw failure;
        }
        if (failure.status() == 0) {
            try {
                directory.requireWritable(String.valueOf(failure.getMessage()));
            } catch (IOException e) {
                throw unwritable(e);
            }
            unresponsive.add(source.host());
        }
    }

    private CommandFailure unwritable(IOException cause) {
        return new CommandFailure("cannot use the directory " + directory + ": "
                + (cause instanceof FileSystemException ? cause.toString() : cause.getMessage())
                + "; the backup is incomplete. Repair that or free some space, and repeat the command");
    }

    private void finish(Origin origin, Coverage coverage) throws IOException, CommandFailure {
        if (coverage.succeeded() == 0) {
            throw new CommandFailure("hosts " + coverage.hosts() + " have no groups, so nothing was backed up");
        }
        Manifest.Writer manifest = directory.complete(origin, now(), coverage);
        Map<String, Object> json = json(origin, coverage);
        json.put("groups", manifest.groups());
        json.put("bytes", manifest.bytes());
        List<String> lines = new ArrayList<>();
        lines.add(
                "backed up " + Output.groups(manifest.groups()) + ", " + manifest.bytes() + " bytes, in " + directory);
        lines.add(origin.guarantee());
        if (origin.ofHosts()) {
            lines.add("it covers hosts " + coverage.hosts()
                    + "; a host that shares no group with them is found only if --cluster names it");
        }
        output.print(json, lines);
    }

    private void reportIncomplete(Origin origin, Coverage coverage) {
        output.print(
                json(origin, coverage),
                "INCOMPLETE: " + directory + " holds " + Output.groups(coverage.succeeded()) + ", but "
                        + (coverage.failed().isEmpty()
                                ? "there may be others"
                                : coverage.failed().size() + " failed")
                        + "; repeat the command to resume");
    }

    private Map<String, Object> json(Origin origin, Coverage coverage) {
        Map<String, Object> json = coverage.json();
        json.put("cluster", origin.cluster());
        json.put("started", origin.started().toString());
        json.put("kept", kept);
        json.put("groupsMissingEntries", shortened);
        return json;
    }
}
