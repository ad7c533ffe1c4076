package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.http.AccessControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnresolvedTokenTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${BALSA_ADMIN_TOKEN}",
                "\"${balsa.admin.token}\"",
                "$BALSA_ADMIN_TOKEN",
                "$(BALSA_ADMIN_TOKEN)",
                "%BALSA_ADMIN_TOKEN%",
                "{{.Values.adminToken}}"
            })
    void aVariableIsNoToken(String token) throws IOException {
        Path grants = grantTo(token);

        assertThatThrownBy(() -> AccessControl.builder().file(grants))
                .hasMessageContaining("line 1: the token is an unresolved variable")
                .hasMessageNotContaining(token);
        assertThatThrownBy(() -> RaftClient.builder().token(token)).hasMessageContaining("unresolved variable");
        assertThatThrownBy(() -> AdminClient.builder().token(token)).hasMessageContaining("unresolved variable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"$2b$10$N9qo8uLOickgx2ZM", "k3${x}9Qz!p0w8e7r6t5", "%k39Qz!p0w8e7r6t5%", "$k39QzXp0w8e7r6t5"})
    void aRandomTokenMayHoldTheSameCharacters(String token) throws IOException {
        Path grants = grantTo(token);

        assertThatCode(() -> AccessControl.builder().file(grants)).doesNotThrowAnyException();
        assertThatCode(() -> RaftClient.builder().token(token)).doesNotThrowAnyException();
    }

    private Path grantTo(String token) throws IOException {
        return Files.writeString(directory.resolve("access"), "token admin operator " + token);
    }
}
