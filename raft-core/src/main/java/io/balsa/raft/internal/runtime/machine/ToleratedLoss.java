package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The latest loss that one replica's codecs could not refuse. Health reports it until a later snapshot has lost nothing. Thread-safe. */
final class ToleratedLoss implements Consumer<String> {

    /** Has an identity, so that a snapshot notices a repetition of the same loss. */
    private static final class Report {
        private final String loss;

        Report(String loss) {
            this.loss = loss;
        }
    }

    private final AtomicReference<@Nullable Report> latest = new AtomicReference<>();

    @Override
    public void accept(String loss) {
        latest.set(new Report(loss));
    }

    /** A snapshot begins. Returns what must run once it is written. */
    Runnable beginSnapshot() {
        Report before = latest.get();
        return () -> latest.compareAndSet(before, null);
    }

    void forget() {
        latest.set(null);
    }

    Optional<RaftHealth.Problem> problem(int libraryLevel) {
        String remedy = LibraryFeature.EXACT_VALUES.isActiveAt(libraryLevel)
                ? ". Correct expire or levelChanged, which cannot be refused"
                : ". Correct the value, and activate library level " + LibraryFeature.EXACT_VALUES.level()
                        + ", which prevents such a loss";
        return Optional.ofNullable(latest.get())
                .map(report -> new RaftHealth.Problem(
                        RaftHealth.Kind.LOSSY_VALUE, "a codec has changed a value: " + report.loss + remedy));
    }
}
