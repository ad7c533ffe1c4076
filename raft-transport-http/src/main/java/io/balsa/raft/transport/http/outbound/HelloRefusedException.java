package io.balsa.raft.transport.http.outbound;

import java.io.IOException;

/** The peer refused the hello, or the responder is not the expected peer. The message gives the reason. */
final class HelloRefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    HelloRefusedException(String message) {
        super(message);
    }
}
