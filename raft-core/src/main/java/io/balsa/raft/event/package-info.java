/**
 * A node's events: log them with {@link io.balsa.raft.event.EventLoggers}, or subscribe to them through
 * {@link io.balsa.raft.event.EventEmitter}.
 *
 * <p>Each event is a {@link io.balsa.raft.event.RaftEvent} with an {@link io.balsa.raft.event.EventLevel}; its subtypes
 * hold the details. Every logger and listener has its own bounded queue and thread, so none can block the node.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.event.EventLogConfig}, {@link io.balsa.raft.event.FileRotation} and
 * {@link io.balsa.raft.event.LeveledLogger} configure loggers. <b>SPI:</b> implement
 * {@link io.balsa.raft.event.EventLogger} or {@link io.balsa.raft.event.EventFormat} for another output.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.event;
