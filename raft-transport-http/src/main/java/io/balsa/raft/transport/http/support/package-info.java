/** The options, logger and thread factories that the other packages share. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.support;
