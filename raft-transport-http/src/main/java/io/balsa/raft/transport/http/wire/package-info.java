/** The wire format: addresses, handshake headers, frames and keep-alives. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.wire;
