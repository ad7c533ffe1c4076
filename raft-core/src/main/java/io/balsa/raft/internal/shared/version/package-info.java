/** The library's levels, its release number, and the check that all Balsa libraries have one version. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.version;
