package io.balsa.raft.testkit.linearizability;

import java.util.Optional;

/** One register per key, each initially absent. */
public final class RegisterModel implements Model<Optional<String>, RegisterModel.Input, RegisterModel.Output> {

    /** A request. */
    public sealed interface Input {

        /** The register's key. */
        String key();
    }

    /**
     * Sets the register.
     *
     * @param key the register's key
     * @param value the new value
     */
    public record Put(String key, String value) implements Input {
        @Override
        public String toString() {
            return "put(" + key + ", " + value + ")";
        }
    }

    /**
     * Reads the register.
     *
     * @param key the register's key
     */
    public record Get(String key) implements Input {
        @Override
        public String toString() {
            return "get(" + key + ")";
        }
    }

    /**
     * Clears the register.
     *
     * @param key the register's key
     */
    public record Delete(String key) implements Input {
        @Override
        public String toString() {
            return "delete(" + key + ")";
        }
    }

    /**
     * Compares and sets the register; empty means absent.
     *
     * @param key the register's key
     * @param expected the required value
     * @param value the new value
     */
    public record Cas(String key, Optional<String> expected, Optional<String> value) implements Input {
        @Override
        public String toString() {
            return "cas(" + key + ", " + show(expected) + ", " + show(value) + ")";
        }
    }

    /** A response. */
    public sealed interface Output {}

    /** The response to a put or delete. */
    public record Done() implements Output {
        @Override
        public String toString() {
            return "done";
        }
    }

    /**
     * The response to a get.
     *
     * @param value the register's value; empty if it is absent
     */
    public record Value(Optional<String> value) implements Output {
        @Override
        public String toString() {
            return show(value);
        }
    }

    /**
     * The response to a compare-and-set.
     *
     * @param success whether the register held the expected value
     */
    public record Swapped(boolean success) implements Output {
        @Override
        public String toString() {
            return success ? "swapped" : "not swapped";
        }
    }

    /** Creates the model. */
    public RegisterModel() {}

    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    @Override
    public Optional<Optional<String>> step(Optional<String> state, Input input, Output output) {
        return output.equals(response(state, input)) ? Optional.of(effect(state, input)) : Optional.empty();
    }

    @Override
    public Optional<String> effect(Optional<String> state, Input input) {
        if (input instanceof Put put) {
            return Optional.of(put.value());
        }
        if (input instanceof Delete) {
            return Optional.empty();
        }
        return input instanceof Cas cas && state.equals(cas.expected()) ? cas.value() : state;
    }

    private static Output response(Optional<String> state, Input input) {
        if (input instanceof Get) {
            return new Value(state);
        }
        return input instanceof Cas cas ? new Swapped(state.equals(cas.expected())) : new Done();
    }

    @Override
    public boolean isRead(Input input, Output output) {
        return input instanceof Get || output.equals(new Swapped(false));
    }

    @Override
    public String partition(Input input) {
        return input.key();
    }

    private static String show(Optional<String> value) {
        return value.orElse("absent");
    }
}
