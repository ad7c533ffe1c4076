package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.waiting.Waits;
import io.balsa.raft.storage.SnapshotInfo;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Asks one server after another for a backup (ADR 264). A server that is not able to export yet, or is restarting, is asked again.
 * Any other failure is final for that server, because each export costs it a whole snapshot.
 */
final class BackupAttempts {

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    /** Downloads the backup, and calls {@code onData} whenever data has arrived. */
    @FunctionalInterface
    interface Download {
        SnapshotInfo from(URI server, Runnable onData);
    }

    /** Finds the servers that may take the first one's place, best first. */
    @FunctionalInterface
    interface Alternatives {
        List<URI> find() throws CommandFailure;
    }

    /** A backup that was downloaded, and the server that it came from. */
    record Result(URI server, SnapshotInfo info) {}

    private final Download download;
    private final Alternatives alternatives;
    private final Waits waits;
    private final Map<URI, HttpCallException> failures = new LinkedHashMap<>();
    private boolean anyAnswered;
    private long leaderlessSinceNanos;

    /** @param anyAnswered whether a server has already answered this command */
    BackupAttempts(Download download, Alternatives alternatives, Waits waits, boolean anyAnswered) {
        this.anyAnswered = anyAnswered;
        this.download = download;
        this.alternatives = alternatives;
        this.waits = waits;
    }

    /**
     * Every alternative is asked at least once, even if a stalled download has used up the timeout.
     *
     * @param leaderTimeout how long to go on while every server lacks a leader or cannot be reached
     */
    Result run(URI first, Duration timeout, Duration leaderTimeout) throws CommandFailure, InterruptedException {
        long beganNanos = System.nanoTime();
        leaderlessSinceNanos = beganNanos;
        Set<URI> sources = new LinkedHashSet<>(List.of(first));
        try (Waits.Wait wait = waits.begin()) {
            for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
                for (URI server : sources) {
                    Optional<Result> result = attempt(server, wait);
                    if (result.isPresent()) {
                        return result.get();
                    }
                }
                wait.explain(summary());
                sources.addAll(alternatives.find());
                boolean isLate = hasPassed(timeout, beganNanos) || hasPassed(leaderTimeout, leaderlessSinceNanos);
                failures.forEach((server, failure) -> {
                    if (isLate || !mayPass(failure)) {
                        sources.remove(server);
                    }
                });
                if (sources.isEmpty()) {
                    throw new CommandFailure(summary());
                }
                TimeUnit.MILLISECONDS.sleep(pause);
            }
        }
    }

    private Optional<Result> attempt(URI server, Waits.Wait wait) {
        try {
            return Optional.of(new Result(server, download.from(server, () -> wait.explain(""))));
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            failures.put(server, e);
            anyAnswered |= e.status() != 0;
            if (isTakingSnapshot(e) || (e.status() != 503 && !isUnreachable(e))) {
                leaderlessSinceNanos = System.nanoTime();
            }
            return Optional.empty();
        }
    }

    private static boolean hasPassed(Duration limit, long sinceNanos) {
        return Duration.ofNanos(System.nanoTime() - sinceNanos).compareTo(limit) >= 0;
    }

    private boolean mayPass(HttpCallException failure) {
        return failure.status() == 503 || isTakingSnapshot(failure) || (anyAnswered && isUnreachable(failure));
    }

    private static boolean isTakingSnapshot(HttpCallException failure) {
        return failure.refusal().equals(Optional.of(ChangeRefusal.SNAPSHOT_IN_PROGRESS));
    }

    private static boolean isUnreachable(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || (cause != null && isUnreachable(cause));
    }

    /** A server's refusal does not name that server, but any other failure does, unless it is this machine's. */
    private String summary() {
        return failures.entrySet().stream()
                .map(failure -> (failure.getValue().status() == 0 ? "" : failure.getKey() + ": ")
                        + failure.getValue().getMessage())
                .distinct()
                .collect(Collectors.joining("; "));
    }
}
