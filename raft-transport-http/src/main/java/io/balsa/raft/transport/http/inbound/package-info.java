/**
 * The receiving side: serves handshakes (hellos) and reads the streams that peers open. The {@code wire} package
 * defines these terms.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.inbound;
