/** Events, metrics, Flight Recorder and log lines. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.telemetry;
