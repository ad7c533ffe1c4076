/**
 * Scenarios: runs with all external decisions listed, so that they can be read, edited, replayed and minimized. A
 * <em>step</em> is one request of a client, and a <em>fate</em> is one message's delay, loss or duplication. Not
 * exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.shrink;
