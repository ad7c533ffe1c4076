/**
 * Transports carry opaque frames between servers. Applications use the HTTP transport or, in tests and examples, a
 * {@link io.balsa.raft.transport.LocalNetwork}.
 *
 * <p>The other types are the SPI for a custom {@link io.balsa.raft.transport.Transport}. It may lose, duplicate or
 * delay frames, but must not corrupt them or block the sender. Raft handles retries.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport;
