/** What endpoints, coordinators and metrics need of a node, also through an application's wrapper of it. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.access;
