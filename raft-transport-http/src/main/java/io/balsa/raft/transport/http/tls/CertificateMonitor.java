package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.support.LogDeduplicator;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Sees to it that new certificates are used, and says in time that the old one expires. For one thread at a time. */
public final class CertificateMonitor {

    private static final long DAYS_OF_WARNING = 14;

    private final NodeId self;
    private final TlsLayer tls;
    private final LogDeduplicator logged = new LogDeduplicator();
    private String lastError = "";

    public CertificateMonitor(NodeId self, TlsLayer tls) {
        this.self = self;
        this.tls = tls;
    }

    /** Looks at the files, and at the clock: whether there is a new certificate. */
    public boolean check() {
        boolean renewed = false;
        String error = "";
        try {
            renewed = tls.refresh();
        } catch (IOException e) {
            error = String.valueOf(e.getMessage());
        }
        // Files are replaced one after the other: what is still wrong at the second look is wrong.
        if (!error.isEmpty() && error.equals(lastError) && logged.hasChanged("files", error)) {
            LOG.warn("{}: cannot load the new certificate, keeping the current one: {}", self, error);
        } else if (error.isEmpty()) {
            logged.forget("files");
        }
        lastError = error;
        if (renewed) {
            LOG.info(
                    "{}: loaded a new certificate: {}",
                    self,
                    tls.own().map(CertificateMonitor::describe).orElse(""));
        }
        warnOfProblems();
        return renewed;
    }

    private void warnOfProblems() {
        Optional<String> problem = tls.certificateProblem();
        if (problem.isPresent()) {
            if (logged.hasChanged("flaw", problem.get())) {
                LOG.warn("{}: peers will reject this node: {}; replace the certificate", self, problem.get());
            }
            return;
        }
        tls.ownPath().forEach(this::warnOfExpiry);
    }

    private void warnOfExpiry(X509Certificate certificate) {
        long days = Duration.between(Instant.now(), certificate.getNotAfter().toInstant())
                .toDays();
        // Once a day.
        if (days < DAYS_OF_WARNING && logged.hasChanged(describe(certificate), Long.toString(days))) {
            LOG.warn("{}: replace the certificate soon: {}", self, describe(certificate));
        }
    }

    private static String describe(X509Certificate certificate) {
        return CertificateText.subjectOf(certificate) + " is valid until "
                + certificate.getNotAfter().toInstant();
    }
}
