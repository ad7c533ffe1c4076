/** The binary format of batches and their replies, described in docs/internals/client-protocol.md. Not API. */
package io.balsa.raft.remote.protocol;
