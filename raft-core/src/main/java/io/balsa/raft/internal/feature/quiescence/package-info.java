/**
 * Lets one host run thousands of replicas (ADR 71). {@code Quiescence} stops the timers of an idle group, and {@code HostThrottle} makes
 * the replicas take turns with elections and snapshot transfers.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.quiescence;
