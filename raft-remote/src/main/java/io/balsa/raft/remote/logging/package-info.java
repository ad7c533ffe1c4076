/** Keeps the bundled Jetty's debug output, which quotes requests, out of the application's log. */
package io.balsa.raft.remote.logging;
