package io.balsa.raft.transport.http.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Describes certificates and their problems for log messages. */
public final class CertificateText {

    private static final int MAX_LENGTH = 200;

    private CertificateText() {}

    static String subjectOf(X509Certificate certificate) {
        return printable(certificate.getSubjectX500Principal().getName());
    }

    /** The subject alternative names of one kind, numbered as in {@link X509Certificate#getSubjectAlternativeNames}. */
    public static List<String> namesOf(X509Certificate certificate, int kind) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> Objects.equals(name.get(0), kind))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }

    /** Explains why a chain was rejected, in a phrase that begins with "its". */
    static String describeRejection(List<X509Certificate> chain, CertificateException reason) {
        String prefix = "its certificate (" + subjectOf(chain.getFirst()) + ") ";
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException
                    || cause instanceof CertificateNotYetValidException
                    || cause instanceof java.security.cert.CertPathBuilderException) {
                return outsideValidity(chain).orElse(prefix + "is not signed by a trusted CA");
            }
        }
        return prefix + "is not accepted: " + printable(String.valueOf(reason.getMessage()));
    }

    /** Names the first certificate of the chain that has expired or is not valid yet. */
    static Optional<String> outsideValidity(List<X509Certificate> chain) {
        Instant now = Instant.now();
        for (X509Certificate certificate : chain) {
            String prefix = (certificate.equals(chain.getFirst()) ? "its certificate (" : "its issuer's certificate (")
                    + subjectOf(certificate) + ") ";
            if (now.isAfter(certificate.getNotAfter().toInstant())) {
                return Optional.of(
                        prefix + "expired on " + certificate.getNotAfter().toInstant());
            }
            if (now.isBefore(certificate.getNotBefore().toInstant())) {
                return Optional.of(prefix + "is not valid before "
                        + certificate.getNotBefore().toInstant());
            }
        }
        return Optional.empty();
    }

    /** Makes untrusted text safe to log: one line of printable ASCII, of limited length. */
    public static String printable(String text) {
        String clean = text.replaceAll("[^\\x20-\\x7e]", "?");
        return clean.length() <= MAX_LENGTH ? clean : clean.substring(0, MAX_LENGTH);
    }
}
