package io.balsa.raft.compatibility.archive;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends the applications' commands to a cluster, and asks for its answers. Each command of a round in sessions has a session of its own,
 * which keeps the result. A retry therefore shows what a replay made of that command.
 */
final class Workload {

    /** The file that lists the group, the id and the command of each session. */
    private static final String SESSIONS = "sessions";

    private final ArchiveCluster cluster;
    private final Path sessions;

    Workload(ArchiveCluster cluster, Path directory) {
        this.cluster = cluster;
        sessions = directory.resolve(SESSIONS);
    }

    /** Activates a library level in every group. */
    void activate(int libraryLevel) {
        for (int group : cluster.kind().groups()) {
            Levels levels = new Levels(libraryLevel, levelsOf(group).application());
            cluster.onLeader(group, leader -> leader.features().activate(levels));
        }
    }

    void sendRound() {
        for (int group : cluster.kind().groups()) {
            for (byte[] command : nextRound(group)) {
                try {
                    cluster.onLeader(group, leader -> leader.propose(command));
                } catch (CompletionException e) {
                    if (failureOf(e).isEmpty()) {
                        throw e;
                    }
                }
            }
            awaitSettled(group);
        }
    }

    void sendRoundInSessions() throws IOException {
        for (int group : cluster.kind().groups()) {
            sendInSessions(group, nextRound(group));
        }
    }

    void sendTail() throws IOException {
        for (int group : cluster.kind().groups()) {
            sendInSessions(group, applicationOf(group).tail());
        }
    }

    private void sendInSessions(int group, List<byte[]> commands) throws IOException {
        for (byte[] command : commands) {
            RaftSession session = cluster.onLeader(group, leader -> RaftSession.open(leader.sessions()));
            outcome(session.propose(command));
            Files.writeString(
                    sessions,
                    group + " " + session.id() + " " + HexFormat.of().formatHex(command) + "\n",
                    CREATE,
                    APPEND);
        }
        awaitSettled(group);
    }

    void sendSequel() {
        for (int group : cluster.kind().groups()) {
            for (byte[] command : applicationOf(group).sequel()) {
                cluster.onLeader(group, leader -> leader.propose(command));
            }
        }
    }

    /** A line for each group's levels. */
    List<String> levels() {
        return cluster.kind().groups().stream()
                .map(group -> group + " levels: library " + levelsOf(group).library() + ", application "
                        + levelsOf(group).application())
                .toList();
    }

    /** The lines of each group's state. Fails if its replicas differ. */
    List<String> states() {
        List<String> lines = new ArrayList<>();
        for (int group : cluster.kind().groups()) {
            long index = cluster.onLeader(group, RaftNode::readIndex);
            List<List<String>> states = cluster.replicas(group).stream()
                    .map(replica -> replica.stateAfter(index))
                    .distinct()
                    .toList();
            if (states.size() > 1) {
                throw new AssertionError(
                        ArchiveCheck.OTHER_ANSWERS + "of the replicas of group " + group + " differ: " + states);
            }
            states.get(0).forEach(line -> lines.add(group + " state: " + line));
        }
        return lines;
    }

    /** The {@link #states}, and a line for the outcome that the leader has kept for each session. */
    List<String> answers() throws IOException {
        List<String> lines = states();
        for (String line : Files.exists(sessions) ? Files.readAllLines(sessions) : List.<String>of()) {
            String[] fields = line.split(" ", -1);
            byte[] command = HexFormat.of().parseHex(fields[2]);
            RaftNode leader = cluster.leader(Integer.parseInt(fields[0]));
            String outcome = outcome(retry(leader, Long.parseLong(fields[1]), command));
            lines.add(fields[0] + " session: " + Texts.shown(command) + " -> " + outcome);
        }
        return lines;
    }

    private static CompletableFuture<Applied> retry(RaftNode leader, long id, byte[] command) {
        SortedMap<Long, byte[]> unresolved = new TreeMap<>(Map.of(1L, command));
        return RaftSession.resume(leader.sessions(), id, 2, unresolved, SessionRetry.backoff())
                .resolve(1);
    }

    private static String outcome(CompletableFuture<Applied> applied) {
        try {
            return Texts.shown(ArchiveCluster.get(applied).result());
        } catch (CompletionException e) {
            return failureOf(e).orElseGet(() -> e.getCause().getClass().getSimpleName());
        }
    }

    private static Optional<String> failureOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CommandFailedException failed) {
                return Optional.of("failed with code " + failed.code());
            }
        }
        return Optional.empty();
    }

    private List<byte[]> nextRound(int group) {
        return applicationOf(group).round(cluster.onLeader(group, RaftNode::readIndex));
    }

    private void awaitSettled(int group) {
        cluster.replica(1, group).stateAfter(cluster.onLeader(group, RaftNode::readIndex));
    }

    private Application applicationOf(int group) {
        return cluster.replica(1, group).application();
    }

    private Levels levelsOf(int group) {
        return ArchiveCluster.get(cluster.leader(group).features().status()).active();
    }
}
