package io.balsa.raft.async;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the runtime note in a {@code Command} which replica runs it, without an exported method. The replica keeps no reference to the
 * command, because the JIT would then have to allocate every command.
 */
public final class CommandOwners {

    // Set while the class of commands is initialized, which publishes them to each thread that has a command.
    private static Function<Object, @Nullable Object> getter = command -> null;
    private static BiConsumer<Object, Object> setter = (command, owner) -> {};

    private CommandOwners() {}

    /** Called once, before the first command exists. */
    public static void accessWith(Function<Object, @Nullable Object> get, BiConsumer<Object, Object> set) {
        getter = get;
        setter = set;
    }

    /** Null if no node has run this command. */
    public static @Nullable Object of(Object command) {
        return getter.apply(command);
    }

    public static void set(Object command, Object owner) {
        setter.accept(command, owner);
    }
}
