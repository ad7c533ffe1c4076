/** Commands that diagnose a cluster from health reports and event logs. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.doctor;
