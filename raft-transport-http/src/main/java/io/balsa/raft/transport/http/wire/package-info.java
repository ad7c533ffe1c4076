/**
 * The wire format: addresses, handshake headers, frames and keep-alives.
 *
 * <p>A <em>stream</em> is a long-lived request whose body carries frames one way. Before opening one, the sender makes
 * a handshake request, the <em>hello</em>, whose response grants a <em>session</em> id for that stream. A
 * <em>probe</em> is a hello that asks whether the peer still receives a session's stream. A <em>run</em> is a batch of
 * consecutive frames that share one header and checksum.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.wire;
