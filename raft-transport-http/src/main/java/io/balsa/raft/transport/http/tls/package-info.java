/** Mutual TLS: loads and renews credentials, and verifies peers. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.tls;
