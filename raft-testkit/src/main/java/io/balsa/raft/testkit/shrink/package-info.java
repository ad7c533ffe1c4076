/**
 * Scenarios: runs with all external decisions listed, so that they can be read, edited, replayed and minimized. Not
 * exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.shrink;
