package io.balsa.raft.transport.http.tls;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Credentials that are reloaded during a TLS handshake once they are older than an interval, so that renewal needs no
 * thread.
 */
final class RenewingCredentials implements Supplier<Credentials> {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft.transport.http.Tls");

    private final CredentialSource source;
    private final long intervalNanos;
    private Credentials current;
    private boolean lastLoadFailed;
    private Optional<String> lastingFailure = Optional.empty();
    private long loadedNanos = System.nanoTime();

    RenewingCredentials(CredentialSource source, Duration interval) throws IOException {
        this.source = source;
        intervalNanos = interval.toNanos();
        current = load();
        current.authorities().log(source.files());
    }

    @Override
    public synchronized Credentials get() {
        if (System.nanoTime() - loadedNanos >= intervalNanos) {
            loadedNanos = System.nanoTime();
            try {
                Credentials previous = current;
                current = load();
                if (!current.authorities().equals(previous.authorities())) {
                    current.authorities().log(source.files());
                }
                lastLoadFailed = false;
                lastingFailure = Optional.empty();
            } catch (IOException e) {
                if (lastLoadFailed) { // one failure may have met a renewal between two files
                    lastingFailure = Optional.of("cannot reload " + source.files() + ": " + e.getMessage()
                            + "; clients get the previous certificate until it expires");
                }
                lastLoadFailed = true;
                LOG.warn("Cannot reload {}: {}; keeping the previous certificate", source.files(), e.getMessage());
            }
        }
        return current;
    }

    /** Why the last two reloads have failed. Reloads if that is due, so that the result does not depend on handshakes. */
    synchronized Optional<String> checkRenewal() {
        var _ = get();
        return lastingFailure;
    }

    private Credentials load() throws IOException {
        Credentials loaded = source.loadOrExplain();
        Optional<String> invalid =
                CertificateText.outsideValidity(loaded.chain().subList(0, 1));
        if (invalid.isPresent()) {
            throw new IOException(invalid.get());
        }
        return loaded;
    }
}
