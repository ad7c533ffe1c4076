package io.balsa.raft.transport.http;

import io.balsa.raft.cluster.NodeId;
import java.security.cert.X509Certificate;

/**
 * Decides which node a certificate may authenticate as. Its chain and validity period have already been verified.
 *
 * <p>Called concurrently, for each connection; must not block.
 */
@FunctionalInterface
public interface CertificateRule {

    /** Whether the holder of this certificate may authenticate as {@code node} of {@code cluster}. */
    boolean allows(X509Certificate certificate, String cluster, NodeId node);
}
