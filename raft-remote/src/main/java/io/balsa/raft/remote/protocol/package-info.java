/** The binary format of batches and their replies, described in docs/guides/remote.md. Not API. */
package io.balsa.raft.remote.protocol;
