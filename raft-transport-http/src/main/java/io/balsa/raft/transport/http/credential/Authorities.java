package io.balsa.raft.transport.http.credential;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CAs that a server or client trusts; none with a shared secret. */
public record Authorities(List<X509Certificate> certificates) {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft.transport.http.Tls");

    /** An operating system's bundle has over a hundred. */
    private static final int MAX_LOGGED = 10;

    /** The JDK's standard checks, with these CAs alone. */
    public X509ExtendedTrustManager trustManager() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate authority : certificates) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        for (TrustManager candidate : factory.getTrustManagers()) {
            if (candidate instanceof X509ExtendedTrustManager manager) {
                return manager;
            }
        }
        throw new GeneralSecurityException("this JDK has no X.509 trust manager");
    }

    /** Logs the CAs that these files gave. The expiry distinguishes a CA from a successor of the same name. */
    public void log(List<Path> files) {
        if (!certificates.isEmpty()) {
            String names = certificates.stream()
                    .limit(MAX_LOGGED)
                    .map(authority -> authority.getSubjectX500Principal().getName() + " until "
                            + authority.getNotAfter().toInstant())
                    .collect(Collectors.joining("; "));
            int more = certificates.size() - MAX_LOGGED;
            LOG.info("Loaded {}; the trusted CAs are {}{}", files, names, more > 0 ? "; and " + more + " more" : "");
        }
    }
}
