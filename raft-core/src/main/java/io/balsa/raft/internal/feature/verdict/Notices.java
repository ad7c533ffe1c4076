package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.Verdicts.Thrown;
import io.balsa.raft.internal.shared.access.OpenEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Shows operators the entries that have thrown, in the log and in health. Consensus thread only, unless noted. */
final class Notices {

    /** A client can make commands throw at any rate. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeLog log;
    private final Failures failures;
    private boolean hasLogged;
    private long loggedNanos;
    private @Nullable OpenEntry logged;
    private volatile @Nullable OpenEntry open;

    Notices(NodeLog log, Failures failures) {
        this.log = log;
        this.failures = failures;
    }

    /** This leader has appended a verdict that begins with this entry. */
    void onVerdict(Thrown first, long nowNanos) {
        if (first.cause() != null && mayLog(nowNanos)) {
            log.error(
                    "failed the entry at index {}, at which the state machine threw; {} entries have thrown on this node. Correct the state machine",
                    first.index(),
                    failures.thrownCount(),
                    first.cause());
        }
    }

    /** This node has been paused for long. The rate limit delays its stack, but does not drop it. */
    void onOpen(OpenEntry entry, Thrown thrown, long nowNanos) {
        open = entry;
        if (!entry.equals(logged) && mayLog(nowNanos)) {
            logged = entry;
            log.error("{}", entry.sentence(), thrown.cause() == null ? "" : thrown.cause());
        }
    }

    void onNoneOpen() {
        if (open != null) {
            open = null;
        }
    }

    private boolean mayLog(long nowNanos) {
        if (hasLogged && nowNanos - loggedNanos < INTERVAL_NANOS) {
            return false;
        }
        hasLogged = true;
        loggedNanos = nowNanos;
        return true;
    }

    /** Called by any thread. */
    Optional<OpenEntry> open() {
        return Optional.ofNullable(open);
    }

    /** Called by any thread. */
    List<RaftHealth.Problem> problems() {
        return open()
                .map(entry -> new RaftHealth.Problem(
                        entry.isStuck() ? RaftHealth.Kind.STUCK : RaftHealth.Kind.AWAITS_VERDICT, entry.sentence()))
                .stream()
                .toList();
    }
}
