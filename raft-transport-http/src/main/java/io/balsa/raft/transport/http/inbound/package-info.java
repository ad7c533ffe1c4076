/** The receiving side: serves handshakes and reads the streams that peers open. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.inbound;
