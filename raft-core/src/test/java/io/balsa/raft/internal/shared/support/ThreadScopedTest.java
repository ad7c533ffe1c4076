package io.balsa.raft.internal.shared.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ThreadScopedTest: A thread's scoped value")
class ThreadScopedTest {

    private final ThreadScoped<String> value = new ThreadScoped<>();

    @Test
    @DisplayName("is hidden from the subtasks that inherit its binding")
    void isHiddenFromSubtasks() {
        value.run("own", () -> {
            assertThat(inSubtask(() -> value.key().isBound())).isEqualTo(true);
            assertThat(inSubtask(() -> Optional.ofNullable(value.get()))).isEqualTo(Optional.empty());
            assertThat(inSubtask(() -> value.call("inner", value::get))).isEqualTo("inner");
            assertThat(value.get()).isEqualTo("own");
        });

        assertThat(value.get()).isNull();
    }

    /** Uses reflection, because the scope is a preview API. */
    private static Object inSubtask(Callable<?> task) {
        try {
            Class<?> type = Class.forName("java.util.concurrent.StructuredTaskScope");
            try (var scope = (AutoCloseable) type.getMethod("open").invoke(null)) {
                var subtask =
                        (Supplier<?>) type.getMethod("fork", Callable.class).invoke(scope, task);
                type.getMethod("join").invoke(scope);
                return subtask.get();
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
