/**
 * Programs that run on the jars of this build or of a released one. They may use only what the second release exported,
 * unless their comment names a later release.
 */
package io.balsa.raft.compatibility.driver;
