package io.balsa.raft.cli.common;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenFileTest {

    @TempDir
    private Path directory;

    @Test
    void loadsAsEditorsSaveIt() throws IOException {
        assertThat(read("\uFEFF# clé\r\n\r\n secret \r\n", UTF_8)).isEqualTo("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "ISO-8859-1"})
    void anotherEncodingIsRefused(Charset encoding) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("# clé\nsecret\n", encoding))
                .withMessage(directory.resolve("token") + ": the file is not UTF-8 text; save it as UTF-8");
    }

    @Test
    void theOnlyLineIsNeverAComment() throws IOException {
        assertThat(read("\uFEFF#secret\n", UTF_8)).isEqualTo("#secret");
    }

    @Test
    void aRefusalNamesTheCauseButNotTheToken() {
        assertThatIllegalArgumentException().isThrownBy(() -> read("\n", UTF_8)).withMessageContaining("has 0 lines");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("secret\nother\n", UTF_8))
                .withMessageContaining("has 2 lines")
                .withMessageNotContaining("secret");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("secret\n", UTF_16LE))
                .withMessageContaining("not UTF-8");
    }

    private String read(String text, Charset encoding) throws IOException {
        return CredentialOptions.tokenIn(Files.writeString(directory.resolve("token"), text, encoding));
    }
}
