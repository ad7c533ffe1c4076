/** Spring Boot auto-configuration for a node, its endpoint and a remote client. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.spring;
