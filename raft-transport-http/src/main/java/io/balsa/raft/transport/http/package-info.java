/**
 * Raft messages over long-lived HTTP/1.1 streams, using only the JDK's client and server.
 *
 * <p>Most applications need only {@link io.balsa.raft.transport.http.HttpTransport} and, across machines, {@link
 * io.balsa.raft.transport.http.Tls}. {@code LinkStatus} is for monitoring. {@code CertificateRule} is advanced: it
 * changes how certificates name nodes.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http;
