/** Appends the leader's time entries, which drive a timed state machine (ADR 108). */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.time;
