/** The admin API of any Balsa service, and its client. {@code docs/cli.md} lists the routes. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.admin;
