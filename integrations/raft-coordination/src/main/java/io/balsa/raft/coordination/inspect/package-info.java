/** The operator's view of a coordination group, for {@code balsa.jar}. It is not exported, and is not API. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.coordination.inspect;
