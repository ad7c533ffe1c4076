/**
 * An endpoint's access control and limits: {@link io.balsa.raft.remote.http.AccessControl}, with
 * {@link io.balsa.raft.remote.http.Right} and {@link io.balsa.raft.remote.http.Caller}, and
 * {@link io.balsa.raft.remote.http.Limits}.
 *
 * <p><b>Advanced:</b> add your own operation as a {@link io.balsa.raft.remote.http.Route}, which turns a
 * {@link io.balsa.raft.remote.http.Request} into a {@link io.balsa.raft.remote.http.Response} or throws an
 * {@link io.balsa.raft.remote.http.HttpProblem}.
 *
 * <p><b>SPI:</b> implement {@link io.balsa.raft.remote.http.Exchange} to mount an endpoint in another HTTP server.
 */
package io.balsa.raft.remote.http;
