/** The binary format of batches and their replies, described in docs/remote.md. Not API. */
package io.balsa.raft.remote.protocol;
