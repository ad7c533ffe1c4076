/** {@code balsa.jar}, the operator tool for any Balsa service. Its Java types are not public API. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli;
