/** HTTP requests, responses, routes and access control, independent of any server. */
package io.balsa.raft.remote.http;
