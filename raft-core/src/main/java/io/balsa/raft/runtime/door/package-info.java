/** The one way from the library's other modules into a node, also through an application's wrapper of it. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.runtime.door;
