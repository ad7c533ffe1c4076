package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.http.credential.CredentialFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SecretFileTest: A secret file")
class SecretFileTest {

    private static final String SECRET = "5f1d6f0c4b0f4dd5a3a8c2a9a6a1d1f0";
    // Each secret is also accepted with a byte order mark, which release 9 treats as part of it.
    private static final String MARK = CredentialFile.BYTE_ORDER_MARK;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# This file is managed by a tool. Do not edit it.\n@\n",
                "\uFEFF# short\r\n\r\n  @ \r\n#\r\n",
                "@\n// the secret of the staging cluster, rotated yearly",
                "\033[32m# This file is managed by a tool.\033[0m\n@",
                "\u00a0# This file is managed by a tool. Do not edit it.\n@",
                "/* This file is managed by a tool. Do not edit it. */\n@",
                "; the secret of the staging cluster, rotated yearly\r@",
                "========================================\n@",
                "-----BEGIN OpenVPN Static key V1-----\n@\n-----END OpenVPN Static key V1-----",
                "Key Attributes: <No Attributes>\n-----BEGIN KEY-----\nComment: ours\n@\n-----END KEY-----"
            })
    void yieldsNothingButTheSecret(String text) throws IOException {
        assertThat(read(text.replace("@", SECRET))).containsExactly(SECRET, MARK + SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void isRefusedInAWideEncoding(Charset charset) {
        assertThatThrownBy(() -> read(SECRET.getBytes(charset)))
                .isInstanceOf(IOException.class)
                .hasMessage(directory.resolve("secret") + ": the file is not UTF-8 text; save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {SECRET + "é€😀", SECRET + "\0", "a\0b\0" + SECRET + "\0\0\0\0"})
    void keepsEveryCharacterOfUtf8(String secret) throws IOException {
        assertThat(read("# clé\r\n" + secret + "\r\n")).containsExactly(secret, MARK + secret);
    }

    @Test
    void isRefusedIfAnEditorReplacedBytes() {
        assertThatThrownBy(() -> read(SECRET + "\uFFFD")).hasMessageContaining("line 1: the secret is not UTF-8");
    }

    @Test
    void authenticatesWithoutTheByteOrderMark() throws IOException {
        assertThat(read(MARK + SECRET)).containsExactly(SECRET, MARK + SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5f1d", SECRET + "\n"})
    void doesNotCountZerosAsASecret(String written) {
        assertThatThrownBy(() -> read(written + "\0".repeat(65))).hasMessageContaining("at least 32 random characters");
    }

    @Test
    void isRefusedIfItIsHuge() {
        assertThatThrownBy(() -> read(new byte[(16 << 20) + 1]))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("larger than 16 MiB");
    }

    @Test
    void joinsAllLinesOfAKeyIntoOneSecret() throws IOException {
        String header = "A".repeat(64);

        assertThat(read("-----BEGIN KEY-----\n" + header + "\n" + SECRET + "\n-----END KEY-----"))
                .containsExactly(header + SECRET, MARK + header + SECRET);
    }

    @Test
    void mayHoldWrappedBase64ThatBeginsWithSlashes() throws IOException {
        String line = "//" + "Zq".repeat(31);

        assertThat(read(line + "\nZm9vYg==\n" + SECRET)).startsWith(line + "Zm9vYg==", SECRET);
    }

    @Test
    void usesALoneCommentLineWithAWarning() throws IOException {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(read("#" + SECRET + "\n\n")).startsWith("#" + SECRET);

            assertThat(log.containing("looks like a comment"))
                    .singleElement()
                    .asString()
                    .doesNotContain(SECRET);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'# @|# @', no secret found",
        "'# write the shared secret of the cluster here', no secret found",
        "========================================, no secret found",
        "${THE_SHARED_SECRET_OF_THE_RAFT_CLUSTER}, line 1: the secret is an unresolved variable",
        "-----BEGIN CERTIFICATE-----|@|-----END CERTIFICATE-----, no secret found",
        "-----BEGIN KEY-----|@, line 1: this block has no END",
        "@|-----END KEY-----, line 2: this block has no BEGIN",
        "@@|abcd, line 2: a secret needs at least 32",
        "@é, save it as UTF-8",
        "# clé|@, save it as UTF-8"
    })
    void isRefusedWithAMessageThatOmitsTheSecret(String text, String reason) {
        byte[] bytes = text.replace("@", SECRET).replace('|', '\n').getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> read(bytes))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining(SECRET);
    }

    private List<String> read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private List<String> read(byte[] bytes) throws IOException {
        return SecretFile.read(Files.write(directory.resolve("secret"), bytes));
    }
}
