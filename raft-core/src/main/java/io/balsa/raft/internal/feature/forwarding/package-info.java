/** Forwards a follower's proposals to the leader. {@code Forwarder} runs on the follower, and {@code ForwardedIntake} on the leader. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.forwarding;
