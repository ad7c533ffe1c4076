package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.http.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewingCredentialsTest {

    @Test
    @Tag("long")
    void keepsTheOldCertificateUntilItsReplacementIsComplete(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority", directory);
        TestAuthority.Issued old = authority.issue(1);
        TestAuthority.Issued renewed = authority.issue(1);
        RenewingCredentials credentials = new RenewingCredentials(
                new PemCredentials(old.certificateFile(), old.keyFile(), authority.file()), Duration.ZERO);

        Files.write(old.certificateFile(), Files.readAllBytes(renewed.certificateFile()));
        assertThat(credentials.get().chain()).containsExactly(old.certificate());
        Files.write(old.keyFile(), Files.readAllBytes(renewed.keyFile()));

        assertThat(credentials.get().chain()).containsExactly(renewed.certificate());
    }

    @Test
    void reportsTheSecondFailedReloadUntilOneSucceeds(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority", directory);
        TestAuthority.Issued old = authority.issue(1);
        TestAuthority.Issued renewed = authority.issue(1);
        RenewingCredentials credentials = new RenewingCredentials(
                new PemCredentials(old.certificateFile(), old.keyFile(), authority.file()), Duration.ZERO);

        Files.write(old.certificateFile(), Files.readAllBytes(renewed.certificateFile()));
        assertThat(credentials.checkRenewal()).isEmpty();
        assertThat(credentials.checkRenewal().orElseThrow()).contains("the private key does not match");
        Files.write(old.keyFile(), Files.readAllBytes(renewed.keyFile()));

        assertThat(credentials.checkRenewal()).isEmpty();
    }
}
