/** How the endpoint and the client use memory for their sockets, and how they report a lack of it. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.io;
