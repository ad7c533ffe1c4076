/** The client's internals. Only {@code HttpEnvironment} has threads, a clock or I/O. Not API. */
package io.balsa.raft.remote.client;
