/** The rights of callers to single requests and to sessions. Not API. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.permit;
