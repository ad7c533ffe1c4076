/** Process-wide threads, futures with deadlines, small collections and checks of settings. It knows no other package of the library. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.support;
