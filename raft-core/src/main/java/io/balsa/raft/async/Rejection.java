package io.balsa.raft.async;

/** Marks another library's exception whose request certainly took no effect. */
public interface Rejection {}
