package io.balsa.raft.examples.kvstore.cli;

/** An expected failure, which ends the program with exit code 1. The user sees the message, and no stack trace. */
final class CommandFailure extends Exception {

    private static final long serialVersionUID = 1L;

    CommandFailure(String message) {
        super(message, null, false, false);
    }
}
