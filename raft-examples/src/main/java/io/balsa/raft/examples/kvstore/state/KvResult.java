package io.balsa.raft.examples.kvstore.state;

import java.util.Optional;

/**
 * The result of applying a command.
 *
 * @param status the outcome
 * @param value depends on the command and the status: the value that was read or incremented, the actual value after a
 *     mismatch, the encoded results of a batch, or an error message
 */
public record KvResult(Status status, Optional<Bytes> value) {

    /** The outcome of a command. */
    public enum Status {
        /** The command succeeded. */
        DONE(0),
        /** The key does not exist. */
        ABSENT(1),
        /** A compare-and-set found an unexpected value and changed nothing. */
        MISMATCH(2),
        /** This version cannot decode the command. Nothing changed. */
        INVALID(3),
        /** The command is not possible with the stored data, such as an increment of text. Nothing changed. */
        REFUSED(4);

        private final byte code;

        Status(int code) {
            this.code = (byte) code;
        }

        /** Returns the status's byte in the encoding. */
        byte code() {
            return code;
        }

        /**
         * Returns the status with this code.
         *
         * @throws IllegalArgumentException if the code is unknown
         */
        static Status ofCode(byte code) {
            for (Status status : values()) {
                if (status.code == code) {
                    return status;
                }
            }
            throw new IllegalArgumentException("unknown result status " + code);
        }
    }

    static KvResult of(Status status) {
        return new KvResult(status, Optional.empty());
    }

    static KvResult of(Status status, Bytes value) {
        return new KvResult(status, Optional.of(value));
    }
}
