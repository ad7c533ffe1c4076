/**
 * Typed commands and queries: define a {@link io.balsa.raft.typed.Protocol}, extend
 * {@link io.balsa.raft.typed.TypedStateMachine}, and call it through a {@link io.balsa.raft.typed.TypedClient}.
 *
 * <p><b>SPI:</b> implement {@link io.balsa.raft.typed.Codec} for an encoding other than the JSON of
 * {@code raft-jackson}, and {@link io.balsa.raft.typed.ServiceChannel} for another way to reach a service.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.typed;
