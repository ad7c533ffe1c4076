package io.balsa.raft.internal.shared.support;

/** Marks another library's exception whose request certainly took no effect. */
public interface Rejection {}
