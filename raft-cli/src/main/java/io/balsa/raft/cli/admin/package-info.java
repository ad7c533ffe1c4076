/** Commands that show or change a running cluster. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.admin;
