/**
 * Spring Boot auto-configuration: most applications need only a state machine bean and the {@code balsa.*} properties.
 * {@link io.balsa.raft.spring.LeaderJob} repeats a task on the leader.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.spring.RaftNodeCustomizer}, {@link io.balsa.raft.spring.RaftHostCustomizer}
 * and {@link io.balsa.raft.spring.RaftEndpointCustomizer} beans adjust the builders. The auto-configuration classes are
 * public only so that applications can order or exclude them.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.spring;
