package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class MissingCurvesTest {

    @Test
    void theErrorNamesTheModule(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "3f9c1a7e5b2d48c6a0e4f8b1d7c3952e");

        var result = Launcher.java()
                .mainClass(WithoutCurves.class, secret.toString())
                .run(directory);

        assertThat(result.err()).contains("--add-modules jdk.crypto.ec");
    }

    static final class WithoutCurves {

        private WithoutCurves() {}

        public static void main(String[] args) throws IOException {
            Security.removeProvider("SunEC");
            TlsLayer.renewingContext(new SharedSecret(Path.of(args[0])));
        }
    }
}
