/** Settings given as text, for the command line and the Spring starter. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.setting;
