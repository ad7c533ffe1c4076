/**
 * A witness is a voter that stores the log, but runs no application (ADR 205). This package has the exchange that lets a witness drop
 * entries, the receiver that turns a leader's snapshot into a marker, and the health reports. The core's {@code WitnessRules} guard
 * membership changes.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.witness;
