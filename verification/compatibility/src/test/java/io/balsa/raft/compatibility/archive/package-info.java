/**
 * Data that each release's own jars wrote, the programs that wrote it, and the tests that open it with this build.
 *
 * <p>An archive's answers follow from the way its {@link io.balsa.raft.compatibility.archive.Application} applies a command and prints its
 * state, so neither may change. Add an application instead.
 */
package io.balsa.raft.compatibility.archive;
