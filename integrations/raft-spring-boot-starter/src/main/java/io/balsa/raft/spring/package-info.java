/**
 * Spring Boot auto-configuration: most applications need only a state machine bean and the {@code balsa.*} properties.
 * {@link io.balsa.raft.spring.LeaderJob} repeats a task on the leader.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.spring.RaftNodeCustomizer}, {@link io.balsa.raft.spring.RaftHostCustomizer}
 * and {@link io.balsa.raft.spring.RaftEndpointCustomizer} beans adjust the builders. The auto-configuration classes are
 * public only so that applications can order or exclude them.
 *
 * <p><b>Properties.</b> The variables that Kubernetes sets for a service, such as {@code BALSA_CLIENT_SERVICE_PORT}, are ignored.
 * {@code balsa.client.timeout} also takes Spring's units, where {@code 500} is in milliseconds. With {@code balsa.test.in-memory}, a node
 * id that refers to an unset variable is 1, a client without an endpoint is refused, and an SSL bundle that a {@code balsa} property names
 * is removed if its files cannot be read.
 *
 * <p><b>Beans.</b> Your own {@code Coordinator} bean replaces the starter's. A node or host that {@code context.stop()} has stopped cannot
 * be started again.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.spring;
