/**
 * Collects the names that users type or parse and that no Java signature shows. Like the driver programs, it runs on the
 * jars of this build or of a released one.
 */
package io.balsa.raft.compatibility.names;
