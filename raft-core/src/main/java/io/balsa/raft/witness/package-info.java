/** How a store id says that its node is a witness. The feature itself is in {@code runtime.feature.witness}. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.witness;
